package watch

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

const (
	hookEvery   = time.Minute // at most one JSON in this time
	hookTimeout = 10 * time.Second
	firstRetry  = 5 * time.Second // and twice as long after each try
	lastRetry   = 5 * time.Minute
	retriedFor  = time.Hour // then what is newer is told instead
)

// Hook is a webhook: an address that takes JSON by POST. It is signed as Standard Webhooks says
// (www.standardwebhooks.com), whose libraries check it: the header webhook-signature has "v1," and
// the base64 of an HMAC-SHA256 of webhook-id, a full stop, webhook-timestamp, a full stop and the
// body.
type Hook struct {
	address *url.URL              // may hold a secret, so it is told to nobody
	key     []byte                // nil: nothing is signed
	chat    func(text string) any // nil: the standard format
	cuts    bool                  // see chat
	// Reread, if set, returns the address and the secret for each call, as they may have been rotated.
	Reread func() (address, secret string)
}

// refusal is an answer other than 2xx.
type refusal struct {
	host   string
	status int
	after  time.Duration // that Retry-After asks for
}

func (r *refusal) Error() string {
	return fmt.Sprintf("the webhook at %s refused the call: %d %s", r.host, r.status, http.StatusText(r.status))
}

// retryAfter reads seconds or a date, up to a day. It returns 0 for anything else.
func retryAfter(header string) time.Duration {
	const most = 24 * time.Hour
	if seconds, err := strconv.ParseUint(header, 10, 32); err == nil {
		return min(time.Duration(seconds)*time.Second, most)
	}
	if at, err := http.ParseTime(header); err == nil {
		return min(max(time.Until(at), 0), most)
	}
	return 0
}

// NewHook returns the hook at an http or https address. A secret that begins with whsec_ is the
// base64 of the key, any other is the key itself; "": nothing is signed.
func NewHook(address, secret string) (*Hook, error) {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return nil, errors.New("a webhook must be an http or https URL") // which is not repeated
	}
	h := &Hook{address: u}
	encoded, isEncoded := strings.CutPrefix(secret, "whsec_")
	switch {
	case isEncoded:
		if h.key, err = base64.StdEncoding.DecodeString(encoded); err != nil || len(h.key) == 0 {
			return nil, errors.New("what follows whsec_ in the secret is not base64")
		}
	case secret != "":
		h.key = []byte(secret)
	}
	return h, nil
}

// sign writes the header webhook-signature.
func sign(key []byte, id, timestamp string, body []byte) string {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(id + "." + timestamp + "."))
	mac.Write(body)
	return "v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))
}

// post sends a body once. The error is a plain sentence without a secret.
func (h *Hook) post(ctx context.Context, transport http.RoundTripper, id string, body []byte) error {
	if h.Reread != nil {
		var err error
		if h, err = NewHook(h.Reread()); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, hookTimeout)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, h.address.String(), bytes.NewReader(body))
	if err != nil {
		return errors.New("the webhook URL is not valid")
	}
	now := strconv.FormatInt(time.Now().Unix(), 10)
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("User-Agent", "headerglass")
	r.Header.Set("Webhook-Id", id)
	r.Header.Set("Webhook-Timestamp", now)
	if h.key != nil {
		r.Header.Set("Webhook-Signature", sign(h.key, id, now, body))
	}
	client := http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse // nobody has said that this may go elsewhere
	}}
	answer, err := client.Do(r)
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("the webhook at %s has not answered within %s", h.address.Host, hookTimeout)
	case err != nil:
		return fmt.Errorf("the webhook at %s cannot be reached: %w", h.address.Host, innermost(err))
	}
	defer answer.Body.Close()
	_, _ = io.CopyN(io.Discard, answer.Body, 4<<10)
	if answer.StatusCode/100 != 2 {
		return &refusal{h.address.Host, answer.StatusCode, retryAfter(answer.Header.Get("Retry-After"))}
	}
	return nil
}

// innermost is the cause of an error, without the addresses around it.
func innermost(err error) error {
	for {
		inner := errors.Unwrap(err)
		if inner == nil {
			return err
		}
		err = inner
	}
}

// tell tells the hook of watches that have gone above their rate until ctx is done.
func (w *Watcher) tell(ctx context.Context) {
	transport := w.cfg.Transport
	if transport == nil {
		own := &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true}
		defer own.CloseIdleConnections()
		transport = own
	}
	for {
		select {
		case <-w.news:
		case <-ctx.Done():
			return
		}
		if body := w.event(time.Now()); body != nil {
			pause, gone := w.deliver(ctx, transport, body)
			if gone {
				return
			}
			wait(ctx, max(pause, hookEvery))
		}
	}
}

// deliver sends a body until it is taken, as long as somebody may want to know. It returns how long the
// hook still wants to be left alone, and whether it has said that it is gone for good.
func (w *Watcher) deliver(ctx context.Context, transport http.RoundTripper, body []byte) (pause time.Duration, gone bool) {
	id, begun := rand.Text(), time.Now()
	for again := firstRetry; ; again = min(2*again, lastRetry) {
		err := w.cfg.Hook.post(ctx, transport, id, body)
		if ctx.Err() != nil {
			return 0, false
		}
		trouble := ""
		if pause = 0; err != nil {
			trouble = err.Error()
		}
		if refused, ok := errors.AsType[*refusal](err); ok {
			if pause, gone = refused.after, refused.status == http.StatusGone; gone {
				trouble += "; it is not called again until a restart"
			}
		}
		w.mu.Lock()
		w.trouble = trouble
		w.mu.Unlock()
		switch {
		case err == nil:
			return 0, false
		case gone:
			w.cfg.Logger.Error(trouble)
			return 0, true
		case time.Since(begun)+max(again, pause) > retriedFor:
			w.cfg.Logger.Error(trouble + "; giving up on this notification")
			return pause, false
		}
		w.cfg.Logger.Warn(trouble, "again in", max(again, pause).String())
		wait(ctx, max(again, pause))
	}
}

func wait(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}

// event is the JSON for the watches that have gone above their rate since the last one; nil: none
// has.
func (w *Watcher) event(now time.Time) []byte {
	type watch struct {
		Name    string            `json:"name"`
		Filter  string            `json:"filter,omitempty"`
		Above   string            `json:"above"`
		Matches uint64            `json:"matches"` // in a minute or an hour, at most
		Since   time.Time         `json:"since"`
		Total   map[string]uint64 `json:"total"` // since the start, by source
		Causes  []causeNotice     `json:"causes,omitempty"`
		More    int               `json:"more_causes,omitempty"`
	}
	event := struct {
		Type      string    `json:"type"`
		Timestamp time.Time `json:"timestamp"`
		Text      string    `json:"text"` // what chats show
		Data      struct {
			Watches []watch `json:"watches"`
		} `json:"data"`
	}{Type: "watch.above", Timestamp: now.UTC()}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.counts {
		if c.untold.IsZero() {
			continue
		}
		one := watch{Name: c.Name, Above: c.Above.String(), Matches: c.peak, Since: c.untold.UTC(), Total: c.total}
		c.untold = time.Time{}
		if c.Filter != nil {
			one.Filter = c.Filter.String()
		}
		if c.ofNewCauses() {
			one.Causes, w.untoldCauses = w.untoldCauses, nil
			one.More, w.moreCauses = w.moreCauses, 0
			event.Text = w.withCauses(event.Text, one.Causes, one.More)
		} else {
			event.Text += c.sentence() + "\n"
		}
		event.Data.Watches = append(event.Data.Watches, one)
	}
	if len(event.Data.Watches) == 0 {
		return nil
	}
	event.Text = strings.TrimSuffix(event.Text, "\n")
	var message any = event
	if w.cfg.Hook != nil && w.cfg.Hook.chat != nil {
		message = w.cfg.Hook.chat(event.Text)
	}
	body, err := json.Marshal(message)
	if err != nil {
		return nil // nothing in it can fail
	}
	return body
}

// sentence says what a watch has seen.
func (c *count) sentence() string {
	switch c.Name {
	case DeadLetters:
		return plural.Of(c.peak, "more dead letter") + " in a minute"
	case NewKinds:
		return plural.Of(c.peak, "new layout") + " of headers in a minute"
	}
	in := "a minute"
	if c.Above.Span() == time.Hour {
		in = "an hour"
	}
	return fmt.Sprintf("%s: %s in %s, which is above %s", c.Name, plural.Of(c.peak, "match"), in, c.Above)
}
