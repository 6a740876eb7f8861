package main

import (
	"net/http"
	"net/url"
	"testing"
)

func TestNodeALimitOfZeroIsRefused(t *testing.T) {
	t.Parallel()
	const refusal = "the limit must be at least 1"
	a := startActing(t, sharedNode.Node(t))
	a.deadLetters(4, nil)
	a.act(exitOK, "delete", "--queue|dlq|--all|--limit|1")

	for _, limit := range []string{"|--limit|0", "|--limit=-1"} {
		a.act(exitUsage, "delete", "--queue|dlq|--all"+limit, refusal)
		a.act(exitUsage, "move", "--queue|dlq|--all|--to|orders"+limit, refusal)
		a.act(exitUsage, "redrive", "--queue|dlq|--all"+limit, refusal)
		a.act(exitUsage, "redrive", "--dead-letters|--all"+limit, refusal)
		a.act(exitUsage, "restore", "last"+limit, refusal)
	}

	w, end := a.follow(a.url, "dlq")
	awaitRead(t, w.site, 3)
	token := getJSON[struct{ Token string }](t, w.site+"/api/actions").Token
	resp, err := http.PostForm(w.site+"/api/actions", url.Values{"token": {token}, "do": {"delete"}, "limit": {"0"}})
	noError(t, err)
	noError(t, resp.Body.Close())
	if resp.StatusCode != http.StatusBadRequest {
		t.Errorf("limit=0 gets %s, want 400", resp.Status)
	}

	job := w.step("/api/actions", "do=delete&limit=")
	if job.Count != 3 {
		t.Errorf("an empty field plans %d messages, want all 3", job.Count)
	}
	end()
	a.expectOnly(map[string]int{"dlq": 3})
}
