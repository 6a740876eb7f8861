package watch

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// The expected bodies follow each product's documentation of incoming webhooks.
func TestChatsShowTextAsText(t *testing.T) {
	const text = "@all <!here> ```*a* & b"
	const fenced = "```\\n@\u200ball <\u200b!here> `\u200b`\u200b`\u200b*a* & b\\n```"
	for name, want := range map[string]string{
		"slack":      "{\"mrkdwn\":false,\"text\":\"@all &lt;!here&gt; ```*a* &amp; b\"}",
		"mattermost": `{"text":"` + fenced + `"}`,
		"discord":    `{"allowed_mentions":{"parse":[]},"content":"` + fenced + `"}`,
		"teams": `{"attachments":[{"content":{"$schema":"http://adaptivecards.io/schemas/adaptive-card.json","body":[{"inlines":[{"text":"` +
			fenced[5:len(fenced)-5] + `","type":"TextRun"}],"type":"RichTextBlock"}],"type":"AdaptiveCard","version":"1.2"},` +
			`"contentType":"application/vnd.microsoft.card.adaptive"}],"type":"message"}`,
	} {
		var h Hook
		var got strings.Builder
		out := json.NewEncoder(&got)
		out.SetEscapeHTML(false)
		if err := h.SetFormat(name); err != nil || out.Encode(h.chat(text)) != nil || got.String() != want+"\n" {
			t.Errorf("%s: %s, %v", name, &got, err)
		}
	}
	if long := []rune(codeBlock(strings.Repeat("@", 5000))); len(long) > 2000 {
		t.Errorf("%d characters", len(long))
	}
}

func TestHookHeedsRetryAfterAndGone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := &transport{answers: []int{429, 410}, start: time.Now(), header: http.Header{"Retry-After": {"90"}}}
		hook, err := NewHook("https://hooks.example/", "")
		if err != nil || hook.SetFormat("mattermost") != nil {
			t.Fatal(err)
		}
		q := newQueue("q", archive.Config{})
		set := newSet(t, q)
		w, err := New(Config{Watches: watches(t, "a=a above 0/m"), Sources: set.All(), Hook: hook, Transport: network})
		if err != nil {
			t.Fatal(err)
		}
		go w.Run(t.Context(), set)
		for range 3 {
			q.put("a", "")
			time.Sleep(time.Hour)
		}
		synctest.Wait()
		if len(network.at) != 2 || network.at[1]-network.at[0] != 90*time.Second || !strings.Contains(w.Trouble(), "410 Gone") ||
			slices.ContainsFunc(network.bodies, func(b told) bool { return !strings.HasPrefix(b.Text, "```\na: 1 match") }) {
			t.Errorf("called at %v with %+v: %s", network.at, network.bodies, w.Trouble())
		}
	})
}
