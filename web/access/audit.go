package access

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"
)

// ErrAudit says that an entry could not be written.
var ErrAudit = errors.New("access: the audit log cannot be written")

// Entry is a line of the audit log. It must not hold a header's value, a filter or a secret.
type Entry struct {
	Time    time.Time `json:"time"`
	Event   string    `json:"event"`
	User    string    `json:"user"`
	Address string    `json:"address"`
	Outcome string    `json:"outcome"`

	// UserName is that of the Login.
	UserName string `json:"user_name,omitempty"`

	By       string `json:"by,omitempty"`
	Role     string `json:"role,omitempty"`
	Path     string `json:"path,omitempty"`
	Status   int    `json:"status,omitempty"`
	Source   string `json:"source,omitempty"`
	Step     string `json:"step,omitempty"`
	Verb     string `json:"verb,omitempty"`
	To       string `json:"to,omitempty"`
	Exchange string `json:"exchange,omitempty"`
	VHost    string `json:"vhost,omitempty"`
	Job      string `json:"job,omitempty"`
	Journal  string `json:"journal,omitempty"`
	Count    int    `json:"count,omitempty"`
	// Omitted counts the refusals before this one that were too many to be written.
	Omitted int `json:"omitted,omitempty"`
	// Queues has every queue of an action. It is a pointer so that entries can be compared.
	Queues *[]QueueEntry `json:"queues,omitempty"`
}

// QueueEntry is one queue of an action.
type QueueEntry struct {
	Source  string `json:"source"`
	Planned int    `json:"planned"`
	Done    int    `json:"done"`
	Journal string `json:"journal,omitempty"`
}

// The events.
const (
	EventLogin    = "login"
	EventLogout   = "logout"
	EventRefusal  = "refusal"
	EventSource   = "source"
	EventDownload = "download"
	EventExport   = "export"
	EventAction   = "action"
	EventTracing  = "tracing"
	EventRead     = "read" // a page of messages through the API
)

const (
	// strangersRefusals are written in a minute at most, so that nobody without a login can fill the disk.
	strangersRefusals = 600
	// A password, a token or a proxy's header comes with every request. It counts as one login for loginPeriod.
	loginPeriod = time.Hour
	mostLogins  = 10_000
	longestText = 256
)

// Audit appends JSON lines to a file. It opens the file for each, so that it can be rotated. A nil Audit
// writes nothing.
type Audit struct {
	path   string
	logger *slog.Logger

	mu                sync.Mutex
	failing           bool
	minute            time.Time
	refusals, omitted int
	period            time.Time
	logins            map[Entry]bool
}

// OpenAudit checks that the file can be written, and creates it with mode 0600.
func OpenAudit(path string, logger *slog.Logger) (*Audit, error) {
	a := &Audit{path: path, logger: logger}
	return a, a.append(nil, false)
}

func (a *Audit) append(line []byte, durable bool) error {
	f, err := os.OpenFile(a.path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	before, err := f.Stat()
	regular := err == nil && before.Mode().IsRegular()
	if _, err = f.Write(line); err != nil && regular {
		_ = f.Truncate(before.Size()) // half a line would spoil the next one too
	} else if err == nil && durable && regular {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}

// Write adds an entry; that of an action or of tracing is synced. A failure is logged, and returned as an ErrAudit.
func (a *Audit) Write(e Entry) error {
	if a == nil {
		return nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	now := time.Now()
	if !a.wants(&e, now) {
		return nil
	}
	stamped := e
	stamped.Time = now.UTC()
	for _, text := range []*string{&stamped.User, &stamped.Path, &stamped.Source, &stamped.Step, &stamped.To, &stamped.Exchange, &stamped.Job} {
		*text = (*text)[:min(len(*text), longestText)]
	}
	line, err := json.Marshal(stamped)
	if err == nil {
		err = a.append(append(line, '\n'), e.Event == EventAction || e.Event == EventTracing)
	}
	if err != nil && !a.failing {
		a.logger.Error("the audit log cannot be written; no action runs until it can", "error", err)
	}
	if a.failing = err != nil; a.failing {
		delete(a.logins, e)
		return fmt.Errorf("%w: %w", ErrAudit, err)
	}
	return nil
}

// wants leaves out a login that was written recently, and refusals of strangers beyond their share.
func (a *Audit) wants(e *Entry, now time.Time) bool {
	switch {
	case e.Event == EventLogin && e.By != ByProvider:
		if now.Sub(a.period) >= loginPeriod || len(a.logins) >= mostLogins {
			a.period, a.logins = now, map[Entry]bool{}
		}
		known := a.logins[*e]
		a.logins[*e] = true
		return !known
	case e.Event == EventRefusal && e.User == "":
		if now.Sub(a.minute) >= time.Minute {
			a.minute, a.refusals = now, 0
		}
		a.refusals++
		if a.refusals > strangersRefusals {
			a.omitted++
			return false
		}
		e.Omitted, a.omitted = a.omitted, 0
	}
	return true
}
