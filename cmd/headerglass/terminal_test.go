//go:build unix

package main

import (
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/creack/pty"
)

// onTerminal runs a command on a terminal of 60 columns, types a line, and returns the exit code and the screen.
func onTerminal(t *testing.T, typed string, args ...string) (int, string) {
	t.Helper()
	cmd := childCommand(t.Context(), args...)
	cmd.Env = append(cmd.Env, "NO_COLOR=1")
	terminal, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 24, Cols: 60})
	noError(t, err)
	_, err = terminal.WriteString(typed)
	noError(t, err)
	screen, _ := io.ReadAll(terminal) // on Linux it ends with EIO
	_ = cmd.Wait()
	noError(t, terminal.Close())
	return cmd.ProcessState.ExitCode(), string(screen)
}

func TestNodeActionAsksOnATerminal(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.put("", "q", 0, 3)
	for _, c := range []struct {
		typed      string
		code, left int
	}{{"\n", exitFailed, 3}, {"no\n", exitFailed, 3}, {"\x04", exitFailed, 3}, {"Y\n", exitOK, 1}} {
		a.untilWaiting(t, "q", 3)
		code, screen := onTerminal(t, c.typed, a.args("delete", "--queue", "q", "--q", "i < 2")...)
		if code != c.code || !strings.Contains(screen, "Delete 2 messages? [y/N]") {
			t.Errorf("%q: exit code %d: %s", c.typed, code, screen)
		}
		a.untilWaiting(t, "q", c.left)
	}
	a.expect("q", "2")
}

func TestQueryFitsATerminal(t *testing.T) {
	t.Parallel()
	code, screen := onTerminal(t, "", "query", indexedOrders(t, 5000), "--cols", "order,note", "--limit", "3")
	_, table, _ := strings.Cut(strings.ToLower(screen), "seq")
	if code != exitOK || strings.Count(table, "ord-") != 3 || strings.Contains(table, "\x1b[1m") {
		t.Fatalf("exit code %d: %q", code, screen)
	}
	for line := range strings.SplitSeq(table, "\r\n") {
		if utf8.RuneCountInString(line) > 60 {
			t.Errorf("too wide: %q", line)
		}
	}
}

func TestTypoIsSaidOnceOnATerminal(t *testing.T) {
	t.Parallel()
	address, api := brokerWithOneDeadLetter(t)
	wrongPassword := strings.Replace(address, "hunter2", "hunter3", 1)

	for line, want := range map[string]string{
		wrongPassword:                 "wrong user name or password",
		wrongPassword + " orders.dlq": "wrong user name or password",
		address + " orders.dql":       `did you mean "orders.dlq"?`,
		address + "/nowhere orders":   `vhost "nowhere"`,
		"--amqp " + address + " --queue nothing --exit-on-error": "does not exist",
		address + "/%2f/messages":                                "/%2F messages",
	} {
		screen := startOnTerminal(t, append(strings.Fields(line), "--management", api, "--listen", "127.0.0.1:0")...)
		screen.readUntil(want)
		_, _ = screen.terminal.WriteString("\x03") // with --exit-on-error it has ended
		screen.readUntil("the end, which is never printed")
		_ = screen.cmd.Wait()

		code, said := screen.cmd.ProcessState.ExitCode(), strings.Join(strings.Fields(screen.text), " ")
		wantCode := map[bool]int{false: exitOK, true: exitFailed}[strings.Contains(line, "--exit-on-error")]
		urlIsFirst := strings.HasPrefix(said, "headerglass: http://127.0.0.1:")
		if code != wantCode || strings.Count(said, want) != 1 || strings.Count(said, "headerglass:") != 1 || urlIsFirst != (code == exitOK) {
			t.Errorf("%s: exit code %d: %s\nwant the URL unless it fails, and then only %s", line, code, said, want)
		}
	}
}

func TestAQueueThatIsDeclaredLaterIsShownOnATerminal(t *testing.T) {
	t.Parallel()
	server := ordersBroker(t, 0)
	free, err := net.Listen("tcp", "127.0.0.1:0")
	noError(t, err)
	noError(t, free.Close())
	screen := startOnTerminal(t, server.URL(), "late", "--management", "off", "--listen", free.Addr().String())
	screen.readUntil("does not exist")
	get(t, "http://"+free.Addr().String()+"/healthz", http.StatusOK)

	server.Declare("late")
	screen.readUntil("appear here.")
	want := regexp.MustCompile(`(?s)^headerglass: http://127\.0\.0\.1:\d+/\s+Waiting for the queue late\. .*No messages yet\. Messages that arrive in late`)
	if !want.MatchString(screen.text) || strings.Contains(screen.text, "level=") {
		t.Errorf("got %s, want the page's URL, and then a sentence for each situation", screen.text)
	}

	noError(t, screen.cmd.Process.Kill())
	_ = screen.cmd.Wait()
}

func TestAChosenLogFormatStaysOnATerminal(t *testing.T) {
	t.Parallel()
	screen := startOnTerminal(t, ordersBroker(t, 0).URL(), "orders", "--management", "off", "--listen", "127.0.0.1:0", "--log-format", "text")
	screen.readUntil("msg=consuming")
	if !strings.Contains(screen.text, "level=INFO msg=consuming") || strings.Contains(screen.text, "No messages yet") {
		t.Errorf("got %s, want the log, and no situation", screen.text)
	}

	noError(t, screen.cmd.Process.Kill())
	_ = screen.cmd.Wait()
}

// runningTerminal is a command on a terminal, and what it has printed.
type runningTerminal struct {
	cmd      *exec.Cmd
	terminal *os.File
	text     string
}

func startOnTerminal(t *testing.T, args ...string) *runningTerminal {
	t.Helper()
	cmd := childCommand(t.Context(), args...)
	terminal, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 24, Cols: 200})
	noError(t, err)

	hang := time.AfterFunc(hangTimeout, func() { _ = cmd.Process.Kill() })
	t.Cleanup(func() {
		hang.Stop()
		noError(t, terminal.Close())
	})
	return &runningTerminal{cmd: cmd, terminal: terminal}
}

// readUntil also returns when the command has ended.
func (r *runningTerminal) readUntil(text string) {
	buffer := make([]byte, 4096)
	for !strings.Contains(r.text, text) {
		n, err := r.terminal.Read(buffer)
		r.text += string(buffer[:n])
		if err != nil {
			return
		}
	}
}

func TestHelpFitsATerminal(t *testing.T) {
	t.Parallel()

	code, screen := onTerminal(t, "", "help", "commands")
	if code != exitOK || strings.Contains(screen, ".md") || !strings.Contains(screen, "\nFlag: `--queue NAME`\r\nMeaning: ") {
		t.Errorf("got exit code %d and %s, want labelled lines and no link targets", code, screen)
	}
}

func TestNodeAReadOfAQueueInUseAsksOnATerminal(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.filled("work", nil, waitingJobs, symfonyJob)
	const question = "Read its waiting messages? [y/N]"
	count := a.args("query", "--queue", "work", "--count", "-q", "$message_id IS NOT NULL")
	remove := a.args("delete", "--queue", "work", "--all", "--yes")

	for _, c := range []struct {
		args        []string
		typed, says string
		code, left  int
	}{
		{count, "n\n", "--accept shared-queue", exitFailed, waitingJobs},
		{remove, "\n", "--accept shared-queue", exitFailed, waitingJobs},
		{count, "y\n", "10\r\n", exitOK, waitingJobs},
		{remove, "y\n", "Journal id", exitOK, 0},
	} {
		code, screen := onTerminal(t, c.typed, c.args...)
		if code != c.code || strings.Count(screen, question) != 1 || !strings.Contains(screen, c.says) {
			t.Errorf("%s, %q: exit code %d: %s", c.args[0], c.typed, code, screen)
		}
		a.untilWaiting(t, "work", c.left)
	}
}
