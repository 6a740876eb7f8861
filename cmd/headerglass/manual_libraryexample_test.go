package main

import (
	"bufio"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func TestNodeTheLibrarysREADMEProgramConsumes(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	const messages = 250 // more than its prefetch count, so it stalls unless it acknowledges
	_, program, _ := strings.Cut(read(t, repository+"/fieldtable/README.md"), "```go\n")
	program, _, _ = strings.Cut(program, "```")
	binary := filepath.Join(t.TempDir(), "consume.exe")
	// #nosec G204 -- a temporary file
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", binary, writeFile(t, binary+".go", program)).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	a := startActing(t, sharedNode.Node(t))
	a.put("", "q", 0, messages)
	a.put("", "q", 0, 1, func(m *amqp.Publishing) { m.Headers = nil })

	cmd := exec.CommandContext(t.Context(), binary, a.url, "q", "i") // #nosec G204 -- it was just built
	cmd.Stderr = t.Output()
	out, err := cmd.StdoutPipe()
	noError(t, err)
	noError(t, cmd.Start())
	defer time.AfterFunc(hangTimeout, func() { _ = cmd.Process.Kill() }).Stop()

	lines := bufio.NewScanner(out)
	for i := range messages + 1 {
		want := fmt.Sprint("i = ", i)
		if i == messages {
			want = "no header i"
		}
		if !lines.Scan() || lines.Text() != want {
			t.Fatalf("got %q, want %q", lines.Text(), want)
		}
	}

	_, err = a.ch.QueueDelete("q", false, true, false) // only if it is empty
	noError(t, err)
	err = cmd.Wait()
	if cmd.ProcessState.ExitCode() != 1 {
		t.Errorf("without its queue it ended with %v, want exit code 1", err)
	}
}
