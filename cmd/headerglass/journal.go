package main

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/headerglass/headerglass/fieldtable/shellword"
	"github.com/headerglass/headerglass/web/action"
)

type journalFlag struct {
	Journal string `placeholder:"DIR" help:"Directory that keeps the original of each redriven, moved or deleted message, so that you can restore it. On Linux, the default is usually ~/.local/state/headerglass/journal."`
}

func (f journalFlag) journalDir(env environment) (string, error) {
	if f.Journal != "" {
		return f.Journal, nil
	}

	// systemd and the image name a state directory. There, the home is the root directory, or there is none.
	state := stateDir(env)
	homeless := state == "" || (env.get("HOME") == "/" && state != env.get("XDG_STATE_HOME"))
	if service := filepath.SplitList(env.get("STATE_DIRECTORY")); homeless && len(service) > 0 {
		return filepath.Join(service[0], "journal"), nil
	}

	if state == "" {
		return "", usageError{"there is no home directory for the journal: name one with --journal DIR"}
	}
	return filepath.Join(state, "headerglass", "journal"), nil
}

// stateDir returns the user's state directory, or "" if env names none.
func stateDir(env environment) string {
	home := env.get("HOME")
	switch xdg := env.get("XDG_STATE_HOME"); {
	case filepath.IsAbs(xdg):
		return xdg
	case runtime.GOOS == "windows":
		return env.get("LocalAppData") // which nothing clears and which does not roam
	case home == "":
		return ""
	case runtime.GOOS == "darwin":
		return filepath.Join(home, "Library", "Application Support")
	}
	return filepath.Join(home, ".local", "state")
}

type journalCmd struct {
	ID string `arg:"" optional:"" name:"id" help:"Id of the action to show in detail. Write 'last' for the latest redrive, move or delete."`
	journalFlag
}

// Run lists the actions, or describes one.
func (c *journalCmd) Run(std stdio) error {
	dir, err := c.journalDir(std.env)
	if err != nil {
		return err
	}
	if plan := action.Together(dir, c.ID); len(plan) > 0 {
		for _, r := range plan {
			printLines(std.out, append(describeAction(dir, &r), ""))
		}
		return nil
	}
	if c.ID != "" {
		r, err := action.Find(dir, c.ID)
		if wrong, ok := errors.AsType[action.UsageError](err); ok {
			return usageError{wrong.Error()}
		} else if err == nil {
			printLines(std.out, describeAction(dir, &r))
		}
		return err
	}
	records, err := action.List(dir)
	if len(records) == 0 {
		printLines(std.out, []string{"The journal " + dir + " has no actions."})
		return err
	}
	table := tabwriter.NewWriter(std.out, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintln(table, "id\taction\tqueue\tuser\toutcome\tmessages")
	for _, r := range records {
		cells := []string{r.ID, string(r.Verb), r.Queue, r.UserLabel(), outcomeOf(dir, &r), selectionOf(&r)}
		for i, text := range cells {
			cells[i] = strings.ReplaceAll(seen(errors.New(text)), "\n", `\n`)
		}
		_, _ = fmt.Fprintln(table, strings.Join(cells, "\t"))
	}
	return cmp.Or(table.Flush(), err)
}

func outcomeOf(dir string, r *action.Record) string {
	done, restored, err := action.Counts(dir, r.ID)
	text := fmt.Sprintf("%d of %d done", done, r.Planned)
	if restored > 0 {
		text += fmt.Sprintf(", %d restored", restored)
	}
	switch {
	case err != nil:
		return "unreadable"
	case !r.Finished:
		return text + ", not finished"
	}
	return text
}

func selectionOf(r *action.Record) string {
	if r.Chosen > 0 {
		return strings.TrimSuffix(strconv.Itoa(r.Chosen)+" chosen on the page: "+r.Filter, ": ")
	}
	return cmp.Or(r.Filter, "all")
}

func describeAction(dir string, r *action.Record) []string {
	lines := []string{
		fmt.Sprintf("Action %s: %s, by %s at %s", r.ID, r.Verb, r.UserLabel(), r.Started.Format(time.RFC3339)),
		fmt.Sprintf("Queue: %q in vhost %q at %s", r.Queue, r.VHost, r.Broker),
		"Messages: " + selectionOf(r),
	}
	if r.To != "" {
		lines = append(lines, fmt.Sprintf("Target: %q", r.To))
	}
	if r.Plan != "" {
		lines = append(lines, "Part of: "+r.Plan)
	}
	if len(r.Continues) > 0 {
		lines = append(lines, "Continues: "+strings.Join(r.Continues, ", "))
	}
	lines = append(slices.Concat(lines, r.Edits, r.Refused, r.Skipped), "Outcome: "+outcomeOf(dir, r))
	for _, run := range r.Runs {
		head := fmt.Sprintf("%s by %s", run.Verb, run.UserLabel())
		if !run.Ended.IsZero() {
			head += ", ended at " + run.Ended.Format(time.RFC3339)
		}
		lines = append(lines, strings.TrimSpace(head+": "+run.Error))
		for _, line := range run.Lines {
			lines = append(lines, "  "+line)
		}
	}
	return append(lines, "Originals: headerglass replay "+shellword.Arg(filepath.Join(dir, r.ID)))
}
