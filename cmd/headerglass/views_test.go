package main

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/eventually"
)

// What is wrong with views and watches is said in a sentence, with what was probably meant.
func TestWrongViewsAndWatches(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	for text, want := range map[string]string{
		"[[view]]\nname = 'a'\nfilter = 'tenant = = 3'": `view "a": the filter tenant = = 3 is not valid at character 10: `,
		"[[view]]\nname = 'a'\nfliter = 'x'":            `unknown key "fliter"; did you mean "filter"?`,
		"[[views]]\nname = 'a'":                         `unknown key "views"; did you mean "view"?`,
		"[[view]]\nfilter = 'x'":                        "view 1: name is missing",
		"[[view]]\nname = 'a'\n[[view]]\nname = 'a'":    "the name is used twice",
		"[[view]]\nname = 'a'\ntime = 'yesterday'":      `time "yesterday" is not a valid age`,
		"[[view]]\nname = 'a'\ncolumns = ['a[']":        "the column a[ is not valid",
		"[[view]]\nname = 'a'\nsource = 'order'":        `unknown source "order"; did you mean "orders"?`,
		"[[view]":                                       "--views",
	} {
		file := filepath.Join(t.TempDir(), "views.toml")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		code, _, errs := runCLI(t, "", "demo", "--listen", "127.0.0.1:0", "--views", file)
		if code != exitUsage || !strings.Contains(errs, want) {
			t.Errorf("%s: exit code %d, %q is not in %s", text, code, want, errs)
		}
	}
	for want, args := range map[string][]string{
		"such as poison=malformed()":                       {"--watch", "malformed()"},
		"is not valid at character 1: There is no $userid": {"--watch", "a=$userid = x"},
		"two watches are named a":                          {"--watch", "a=x", "--watch", "a=y"},
		"--notify: a webhook must be an http or https URL": {"--notify", "hunter2"},
		"--notify-secret requires --notify":                {"--notify-secret", "hunter2"},
	} {
		code, _, errs := runCLI(t, "", append([]string{"demo", "--listen", "127.0.0.1:0"}, args...)...)
		if code != exitUsage || !strings.Contains(errs, want) || strings.Contains(errs, "hunter2") {
			t.Errorf("%v: exit code %d, %q is not in %s", args, code, want, errs)
		}
	}
}

// Views of a file lead to their lists, whose columns, order, time and source are as it says; and
// what a watch has counted is among the metrics.
func TestViews(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "views.toml")
	text := "[[view]]\nname = 'Dead & retried'\nfilter = 'x-death'\ncolumns = ['tenant', 'order']\n" +
		"sort = 'order:desc'\ntime = '1h'\nsource = 'orders.dlq'\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	site := demoOfFive(t, "--views", file, "--rate", "100", "--watch", "tenants=tenant")
	counted := regexp.MustCompile(`\nheaderglass_watch_matches_total\{source="orders",watch="tenants"\} [1-9]`)
	eventually.True(t, time.Minute, "matches are counted", func() bool {
		return counted.Match(get(t, site+"/metrics", http.StatusOK))
	})
	page := string(get(t, site+"/views", http.StatusOK))
	if !strings.Contains(page, "Dead &amp; retried") ||
		!strings.Contains(page, `href="/s/orders.dlq/?cols=tenant&amp;cols=order&amp;from=20`) ||
		!strings.Contains(page, `&amp;q=x-death&amp;sort=order%3Adesc"`) {
		t.Errorf("the view is not there: %s", page)
	}
}
