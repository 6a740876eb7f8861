package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"strings"
)

// The commands on the README's first screen.
const (
	readmeDemo  = "go run ./cmd/headerglass demo"
	readmeCheck = "go run ./cmd/check"
)

// checkReadme runs the README's commands with the newest release of Go. A new user has that one, and a library that
// mirrors the standard library can stop compiling with it.
func checkReadme(ctx context.Context, out io.Writer) error {
	toolchain, err := newestGo(ctx, out)
	if err != nil {
		return err
	}
	currentStep(ctx).note = toolchain
	env := []string{"GOTOOLCHAIN=" + toolchain}

	fmt.Fprintln(out, env[0], readmeDemo)
	currentStep(ctx).setActivity("compiling the demo")
	if err := checkDemo(ctx, env); err != nil {
		return fmt.Errorf("%s: %w", readmeDemo, err)
	}

	fmt.Fprintln(out, env[0], readmeCheck)
	currentStep(ctx).setActivity("the default tier")
	line := strings.Fields(readmeCheck)
	return run(ctx, out, env, line[0], line[1:]...)
}

// newestGo returns a value for GOTOOLCHAIN, such as go1.27.5.
func newestGo(ctx context.Context, out io.Writer) (string, error) {
	cmd := newCommand(ctx, "go", "list", "-m", "-f", "go{{.Version}}", "go@latest")
	cmd.Stderr = out

	name, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("look up the newest release of Go: %w", err)
	}
	return string(bytes.TrimSpace(name)), nil
}

// checkDemo starts the demo on a free port, and requests its page.
func checkDemo(ctx context.Context, env []string) error {
	// go run passes no signal on to the program. timeout passes it to both.
	cmd := newCommand(ctx, "timeout", append([]string{"30m"}, strings.Fields(readmeDemo)...)...)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.Env = append(append(os.Environ(), env...), "HEADERGLASS_LISTEN=127.0.0.1:0")
	defer addCPUTime(ctx, cmd)

	output, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	cmd.Stderr = cmd.Stdout
	if err := cmd.Start(); err != nil {
		return err
	}
	defer func() {
		_ = cmd.Cancel() // it may have ended by itself
		_, _ = io.Copy(io.Discard, output)
		_ = cmd.Wait()
	}()

	site, err := announcedSite(output)
	if err != nil {
		return err
	}
	return checkPage(ctx, site)
}

// announcedSite reads the demo's output up to the line with its URL.
func announcedSite(output io.Reader) (string, error) {
	announcement := regexp.MustCompile(`^headerglass: (http://\S+)$`)

	var before []string
	lines := bufio.NewScanner(output)
	for lines.Scan() {
		if match := announcement.FindStringSubmatch(lines.Text()); match != nil {
			return match[1], nil
		}
		before = append(before, lines.Text())
	}
	return "", errors.Join(fmt.Errorf("it ended without a URL:\n%s", strings.Join(before, "\n")), lines.Err())
}

func checkPage(ctx context.Context, site string) error {
	const demoQueue = "orders.dlq"

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, site, nil)
	if err != nil {
		return err
	}
	request.Header.Set("Accept", "text/html")

	response, err := http.DefaultClient.Do(request) // #nosec G704 -- the demo that this step has started
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()

	page, err := io.ReadAll(response.Body)
	if err == nil && (response.StatusCode != http.StatusOK || !bytes.Contains(page, []byte(demoQueue))) {
		err = fmt.Errorf("%s answers %s, and a page with %s was expected:\n%.500s", site, response.Status, demoQueue, page)
	}
	return err
}
