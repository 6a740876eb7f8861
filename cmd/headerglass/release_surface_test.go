package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/demoserver"
	"github.com/headerglass/headerglass/web/eventually"
)

var recordRelease = flag.String("release.record", "", "write the surface to testdata/releases/NAME.txt")

// flagSurface lists the commands below node, with their flags, defaults, variables and choices.
func flagSurface(node *kong.Node) (lines []string) {
	for _, command := range node.Children {
		lines = append(lines, "command "+command.Name)
		for _, f := range command.Flags {
			flag := command.Name + " --" + f.Name
			lines = append(lines, "flag "+flag, fmt.Sprintf("default %s %q", flag, f.Default))
			if f.IsBool() {
				lines = append(lines, "switch "+flag)
			}
			if !f.Required {
				lines = append(lines, "optional "+flag)
			}
			for _, name := range f.Envs {
				lines = append(lines, "variable "+flag+" "+name)
			}
			for choice := range strings.FieldsFuncSeq(f.Enum, func(r rune) bool { return r == ',' }) {
				lines = append(lines, "choice "+flag+" "+choice)
			}
		}
	}
	return lines
}

// jsonSurface lists the fields of a JSON value with their types. A null has no type to promise.
func jsonSurface(path string, value any) []string {
	lines := []string{path}
	switch v := value.(type) {
	case map[string]any:
		for key, member := range v {
			lines = append(lines, jsonSurface(path+"."+key, member)...)
		}
	case []any:
		for _, item := range v {
			lines = append(lines, jsonSurface(path+"[]", item)...)
		}
	case nil:
	default:
		lines = append(lines, fmt.Sprintf("%s %T", path, v))
	}
	return lines
}

// jsonAt returns the value below a path of keys, or nil.
func jsonAt(value any, keys ...string) any {
	for _, key := range keys {
		object, _ := value.(map[string]any)
		value = object[key]
	}
	return value
}

func resolved(doc, value any) (target any, ref string) {
	if ref, _ = jsonAt(value, "$ref").(string); ref != "" {
		return jsonAt(doc, strings.Split(ref, "/")[1:]...), ref
	}
	return value, ""
}

// schemaSurface lists the fields that a schema describes, whatever its parts are called. It stops
// at a depth, because tables nest without end.
func schemaSurface(doc any, path string, schema any, depth int) (lines []string) {
	if schema, _ = resolved(doc, schema); schema == nil || depth == 0 {
		return nil
	}
	properties, _ := jsonAt(schema, "properties").(map[string]any)
	for name, property := range properties {
		lines = append(append(lines, path+"."+name), schemaSurface(doc, path+"."+name, property, depth-1)...)
	}
	lines = append(lines, schemaSurface(doc, path+"[]", jsonAt(schema, "items"), depth)...)
	for _, key := range []string{"oneOf", "anyOf", "allOf"} {
		choices, _ := jsonAt(schema, key).([]any)
		for _, choice := range choices {
			lines = append(lines, schemaSurface(doc, path, choice, depth)...)
		}
	}
	return lines
}

// openAPISurface lists the documented routes with their parameters, media types and fields.
func openAPISurface(doc any) (lines []string) {
	paths, _ := jsonAt(doc, "paths").(map[string]any)
	for path := range paths {
		for _, method := range []string{"get", "post"} {
			operation, route := jsonAt(doc, "paths", path, method), method+" "+path
			if operation == nil {
				continue
			}
			lines = append(lines, "route "+route)
			if strings.HasPrefix(path, "/s/") {
				continue // it has the parameters and fields of the route without a source
			}
			parameters, _ := jsonAt(operation, "parameters").([]any)
			for _, p := range parameters {
				p, _ = resolved(doc, p)
				lines = append(lines, fmt.Sprint("parameter ", route, " ", jsonAt(p, "name")))
			}
			content, _ := jsonAt(operation, "responses", "200", "content").(map[string]any)
			for media, response := range content {
				lines = append(lines, "media "+route+" "+media)
				lines = append(lines, schemaSurface(doc, "schema "+path+" ", jsonAt(response, "schema"), 4)...)
			}
		}
	}
	return lines
}

// metricSurface lists the program's own metrics with their types and labels, and the states.
func metricSurface(text string) (lines []string) {
	label := regexp.MustCompile(`(\w+)="([^"]*)"`)
	for line := range strings.Lines(text) {
		if typed, ok := strings.CutPrefix(line, "# TYPE headerglass_"); ok {
			lines = append(lines, "metric headerglass_"+strings.TrimSpace(typed))
		} else if name, labels, ok := strings.Cut(line, "{"); ok && strings.HasPrefix(name, "headerglass_") {
			for _, l := range label.FindAllStringSubmatch(labels, -1) {
				lines = append(lines, "label "+name+" "+l[1])
				if l[1] == "state" {
					lines = append(lines, "label "+name+" "+l[0])
				}
			}
		}
	}
	return lines
}

// servedSurface drains two messages to disk and lists what the server then offers.
func servedSurface(t *testing.T) (lines []string) {
	t.Helper()
	broker := ordersBroker(t, 0)
	table := encode.Table(func(e *encode.Encoder) {
		e.Int32("n", 1)
		e.Str("tenant", "acme")
		e.Nested("nested", func(e *encode.Encoder) { e.Timestamp("at", 1_700_000_000) })
	})
	for _, encoded := range [][]byte{table, encode.Table(func(e *encode.Encoder) { e.Value("bad", '?', nil) })} {
		noError(t, broker.Publish(t.Context(), "orders", demoserver.Message{
			RoutingKey: "orders", Body: []byte("body"),
			Header: wire.AppendContentHeaderPayload(nil, 4, wire.Property{Name: "headers", Raw: encoded}),
		}))
	}
	dir := filepath.Join(t.TempDir(), "kept")
	site := startReleased(t, []string{"HEADERGLASS_SPOOL=" + dir, "HEADERGLASS_HISTORY=" + dir},
		"serve", "--amqp", broker.URL(), "--queue", "orders", "--mode", "drain", "--listen", "127.0.0.1:0").site
	awaitStored(t, site, 2)
	eventually.True(t, hangTimeout, "the queue's depth is known", func() bool {
		return getJSON[struct{ Sources []struct{ Waiting *int } }](t, site+"/api/status").Sources[0].Waiting != nil
	})
	for _, path := range []string{
		"/", "/m/1", "/m/1/headers.bin", "/m/1/content-header.bin", "/m/1/body.bin", "/diff?m=1&m=2", "/inspect",
		"/summary", "/healthz", "/readyz", "/export.jsonl", "/export.csv", "/export.zip", "/export.pcapng",
		"/api/status", "/api/keys", "/api/complete?q=t", "/api/messages", "/api/messages?limit=1&cols=tenant",
		"/api/messages?q=(", "/api/messages/1", "/api/messages/2", "/api/messages/9", "/api/sources", "/api/watches",
		"/api/openapi.json", "/metrics",
	} {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, site+path, nil)
		noError(t, err)
		response, err := http.DefaultClient.Do(request)
		noError(t, err)
		noError(t, response.Body.Close())
		if response.StatusCode == http.StatusNotFound && path != "/api/messages/9" {
			continue
		}
		media, _, _ := strings.Cut(response.Header.Get("Content-Type"), ";")
		lines = append(lines, fmt.Sprint("response ", path, " ", response.StatusCode, " ", media))
		body := get(t, site+path, response.StatusCode)
		var value any
		switch {
		case path == "/metrics":
			lines = append(lines, metricSurface(string(body))...)
		case !strings.HasPrefix(path, "/api/") || json.Unmarshal(body, &value) != nil:
		case path == "/api/openapi.json":
			lines = append(lines, openAPISurface(value)...)
		default:
			lines = append(lines, jsonSurface("json "+path+" ", value)[1:]...)
		}
	}
	return lines
}

// Every line of every release's surface is still true, except those in changed.txt.
func TestRelease_SurfaceIsKept(t *testing.T) {
	t.Parallel()
	parser, err := newParser(&cli{}, nil)
	noError(t, err)
	now := servedSurface(t)
	if *releaseBinary == "" {
		now = append(now, flagSurface(parser.Model.Node)...)
	}
	wantSurfacesKept(t, "testdata/releases", "e44430a", now)
}

// wantSurfacesKept compares the lines with those of the releases in dir, or records them there.
func wantSurfacesKept(t *testing.T, dir, firstRelease string, now []string) {
	t.Helper()
	now = slices.Compact(slices.Sorted(slices.Values(now)))
	if *recordRelease != "" {
		name := filepath.Join(dir, *recordRelease+".txt")
		noError(t, os.WriteFile(name, []byte(strings.Join(now, "\n")+"\n"), 0o600))
		return
	}
	releases := os.DirFS(dir)
	read := func(name string) []string {
		data, err := fs.ReadFile(releases, name)
		noError(t, err)
		return strings.FieldsFunc(string(data), func(r rune) bool { return r == '\n' || r == '\r' })
	}
	changed := map[string]bool{}
	for _, line := range read("changed.txt") {
		if !strings.HasPrefix(line, "#") {
			changed[line] = true
		}
	}
	unused := maps.Clone(changed)
	names, err := fs.Glob(releases, "*.txt")
	noError(t, err)
	names = slices.DeleteFunc(names, func(name string) bool { return name == "changed.txt" })
	if want := releasesSince(t, firstRelease); len(names) != len(want) {
		t.Fatalf("got the surfaces %v, want those of %v", names, want)
	}
	for _, name := range names {
		for _, line := range read(name) {
			if _, kept := slices.BinarySearch(now, line); !kept {
				delete(unused, line)
				if !changed[line] {
					t.Errorf("%s has, and this version lacks: %s", name, line)
				}
			}
		}
	}
	for line := range unused {
		t.Errorf("changed.txt lists what has not changed: %s", line)
	}
}
