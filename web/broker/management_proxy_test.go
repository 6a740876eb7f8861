package broker

import (
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/programs"
)

// startNginx returns the URL of an nginx with this proxy_pass.
func startNginx(t *testing.T, proxyPass string) string {
	t.Helper()
	program := programs.Need(t, "nginx")
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	address := listener.Addr().String()
	must(t, listener.Close())

	dir := t.TempDir()
	config := "daemon off; master_process off; pid pid; error_log stderr; events {} http { access_log off;"
	for _, kind := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
		config += fmt.Sprintf("%s_temp_path %s;", kind, kind)
	}
	config += fmt.Sprintf("server { listen %s; location / { proxy_pass %s; } } }", address, proxyPass)
	must(t, os.WriteFile(filepath.Join(dir, "nginx.conf"), []byte(config), 0o600))

	cmd := exec.CommandContext(t.Context(), program, "-p", dir, "-c", "nginx.conf", "-e", "stderr") // #nosec G204 -- the installed nginx
	cmd.Stderr = t.Output()
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() })

	until(t, "nginx listens", func() bool {
		conn, err := net.Dial("tcp", address)
		return err == nil && conn.Close() == nil
	})
	return "http://" + address
}

// It uses the virtual host "/", so it does not run in parallel.
func TestNodeBehindNginxThatDecodesSlashes(t *testing.T) {
	const queue = "proxied.dlq"
	other := newClient(t)
	root := &client{vhost: "/", node: other.node}
	root.connect(t)
	for _, c := range []*client{root, other} {
		c.declare(t, queue, nil)
		c.publish(t, "", queue, 0, 3)
	}
	t.Cleanup(func() { root.node.Do(t, http.MethodDelete, "queues/%2F/"+queue, nil) })
	other.node.Do(t, http.MethodPut, "policies/"+other.vhost+"/p", map[string]any{"pattern": ".", "definition": map[string]int{"max-length": 9}})

	for path, wantMissing := range map[string]string{"/": "decodes %2F", "": "does not know"} {
		cfg := Config{URL: root.url(), ManagementURL: startNginx(t, root.node.ManagementURL()+path)}
		lister, err := NewLister(cfg)
		must(t, err)

		if _, err := lister.Queue(t.Context(), "absent"); !strings.Contains(fmt.Sprint(err), wantMissing) {
			t.Errorf("path %q: got %v, want %s", path, err, wantMissing)
		}

		found, err := lister.DeadLetters(t.Context(), false)
		if err != nil || len(found.Queues) != 1 || found.Queues[0].Depth() != 3 {
			t.Errorf("path %q: got %+v, %v, want one queue of 3", path, found.Queues, err)
		}

		page, err := lister.List(t.Context(), queue)
		if err != nil || len(page.List) != 1 || page.Matching != 1 {
			t.Errorf("path %q: got %+v, %v, want one queue", path, page, err)
		}

		checkOnlyRootRows(t, cfg, other.vhost, queue)
	}
}

func checkOnlyRootRows(t *testing.T, cfg Config, otherVHost, queue string) {
	t.Helper()
	d, err := newDialer(cfg)
	must(t, err)
	api, err := management.New(cfg.ManagementURL, d, d.ManagementClient())
	must(t, err)

	type row struct{ VHost string }
	for _, kind := range []string{"queues", "exchanges", "bindings", "policies"} {
		var rows []row
		must(t, api.Get(t.Context(), url.Values{"columns": {"name"}}, &rows, kind, kind, "/"))
		if slices.ContainsFunc(rows, func(r row) bool { return r.VHost != "/" }) {
			t.Errorf("%s: got %v, want only rows of /", kind, rows)
		}
	}

	for _, name := range []string{otherVHost, otherVHost + "/" + queue} {
		var answer any
		if api.Get(t.Context(), nil, &answer, name, "queues", "/", name) == nil {
			t.Errorf("queue %q does not exist in /, but got %v", name, answer)
		}
	}
}
