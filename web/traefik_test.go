package web

import (
	"bytes"
	"crypto/tls"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/web/eventually"
	"github.com/headerglass/headerglass/web/programs"
)

func TestBehindTraefik(t *testing.T) { useBehindProxy(t, startTraefik) }

// traefikRoutes returns the block of deployment.md, with another upstream.
func traefikRoutes(t *testing.T, upstream string) string {
	t.Helper()
	doc, err := os.ReadFile("../static/manual/deployment.md")
	if err != nil {
		t.Fatal(err)
	}

	const documented = "url: http://127.0.0.1:8080\n"
	_, section, _ := strings.Cut(string(doc), "### Traefik\n")
	_, block, _ := strings.Cut(section, "```yaml\n")
	block, _, _ = strings.Cut(block, "```\n")
	if strings.Count(block, documented) != 1 {
		t.Fatalf("got the block %q for Traefik, want one with %q", block, documented)
	}
	return strings.Replace(block, documented, "url: "+upstream+"\n", 1)
}

// startTraefik runs that block in front of an upstream, and returns Traefik's address.
func startTraefik(t *testing.T, upstream string) string {
	t.Helper()
	program := programs.Need(t, "traefik")
	dir := t.TempDir()
	write(t, filepath.Join(dir, "routes.yaml"), traefikRoutes(t, upstream))

	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := listener.Addr().String()
	_ = listener.Close()

	// A file keeps Traefik from finding the machine's own configuration.
	write(t, filepath.Join(dir, "static.yaml"), `
global: {checkNewVersion: false, sendAnonymousUsage: false}
entryPoints: {websecure: {address: "`+address+`"}}
providers: {file: {filename: routes.yaml}}
`)

	var said bytes.Buffer
	cmd := exec.CommandContext(t.Context(), program, "--configFile=static.yaml") // #nosec G204 -- from programs.Need
	cmd.Dir = dir
	cmd.Stdout, cmd.Stderr = &said, &said
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Wait() // the test's context has ended it
		if t.Failed() {
			t.Log(said.String())
		}
	})

	awaitRoute(t, address)
	return address
}

// awaitRoute waits for the upstream's answer, because Traefik listens before it has read its routes.
func awaitRoute(t *testing.T, address string) {
	t.Helper()
	trust := &tls.Config{InsecureSkipVerify: true} // #nosec G402 -- Traefik's default certificate
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: trust, DisableKeepAlives: true}}

	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "https://"+address+"/headerglass/healthz", nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Host = proxied

	eventually.Equal(t, time.Minute, "the answer through Traefik", func() string {
		response, err := client.Do(request)
		if err != nil {
			return err.Error()
		}
		_ = response.Body.Close()
		return response.Status
	}, "200 OK")
}
