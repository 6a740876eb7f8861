package main

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/sources"
)

// situationEvery is how often a terminal asks for the situation of each source.
const situationEvery = 250 * time.Millisecond

// printed is what a terminal has last said of one source, without the numbers, which change all the time.
type printed struct {
	situation string
	needsUser bool
	warnings  []string
}

// followSituations prints each source's situation whenever it changes, and each new warning, until ctx is done.
func (t *terminal) followSituations(ctx context.Context, set *sources.Set, rights source.Rights) {
	last := map[string]printed{}
	for {
		statuses := set.View().Statuses()
		next := make(map[string]printed, len(statuses))
		for _, s := range statuses {
			next[s.Name] = t.printNews(s.Status, rights, last[s.Name], len(statuses) == 1)
		}
		last = next

		select {
		case <-ctx.Done():
			return
		case <-time.After(situationEvery):
		}
	}
}

// printNews says that all is well only of a source that is alone, or was in trouble. A pattern may match hundreds.
func (t *terminal) printNews(s source.Status, rights source.Rights, last printed, isAlone bool) printed {
	it := s.Situation(rights)
	if it.Kind == source.InProgress || (it.Kind == source.PartlyRead && s.Loading()) {
		return last
	}

	prefix := ""
	if !isAlone {
		prefix = s.Name + ": "
	}

	line := situationLine(it, s.Kept.Messages > 0)
	now := printed{situation: withoutNumbers(line), needsUser: it.Line != "" || len(it.Steps) > 0}
	if now.situation != last.situation && (isAlone || now.needsUser || last.needsUser) {
		t.print(levelOf(it), prefix+line)
	}

	warnings := it.Warnings
	if s.Management != "" && s.Error == "" { // with a wrong name or password, it would say the same
		warnings = append(warnings, s.Management)
	}
	for _, warning := range warnings {
		now.warnings = append(now.warnings, withoutNumbers(warning))
		if !slices.Contains(last.warnings, withoutNumbers(warning)) {
			t.print(slog.LevelWarn, "Warning: "+prefix+warning)
		}
	}
	return now
}

func situationLine(it source.Situation, hasRows bool) string {
	var sentences []string
	switch {
	case it.Kind == source.Failing:
		sentences = []string{it.Heading + ": " + source.WithFullStop(it.Sentence)}
	case it.Kind == source.AllWell && hasRows:
		sentences = []string{source.WithFullStop(it.Heading), it.Line}
	default:
		sentences = []string{source.WithFullStop(it.Heading), it.Sentence}
	}

	var labels []string
	for _, step := range it.Steps {
		if step.Label == "" {
			sentences = append(sentences, step.Cost)
		} else if !step.Alternative {
			labels = append(labels, step.Label)
		}
	}
	if len(labels) > 0 {
		sentences = append(sentences, "The page offers: "+strings.Join(labels, ", ")+".")
	}
	return strings.TrimSpace(strings.Join(sentences, " "))
}

func levelOf(it source.Situation) slog.Level {
	switch {
	case it.Kind == source.Failing, it.Kind == source.Forbidden:
		return slog.LevelError
	case it.Line != "":
		return slog.LevelWarn
	}
	return slog.LevelInfo
}

func withoutNumbers(text string) string {
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) }), " ")
}
