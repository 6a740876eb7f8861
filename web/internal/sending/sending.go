// Package sending is the page Send a copy between its form and package action, which decides what is sent and where.
package sending

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/sendcopy"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/action"
)

const (
	// previewTime is how long the page waits for the broker. What takes longer is checked when the copy is sent.
	previewTime = 5 * time.Second
	// sendTime outlasts the wait for a queue's statistics twice, and stays below the server's write timeout.
	sendTime = 45 * time.Second
)

// Original is a whole stored message, and the virtual host that it was read from.
type Original struct {
	Message    archive.Message
	FromStream bool
	Sender     action.Sender
}

// form is a filled-in form with what it means.
type form struct {
	sender action.Sender
	values url.Values
	draft  action.Draft
	editor *editor
	to     action.Destination
	keeps  bool // the record of the failure
	// lost says that an edit was of a part that has changed with keeps.
	lost bool
}

func readForm(ctx context.Context, o Original, values url.Values) *form {
	f := &form{sender: o.Sender, values: values, draft: action.NewDraft(ctx, o.Sender, o.Message, o.FromStream)}
	f.to = destination(f.draft.To, values)
	f.keeps = values.Get(sendcopy.FieldFailure) == sendcopy.Keep

	if shown := values.Get(sendcopy.FieldShown); shown != "" && (shown == sendcopy.Keep) != f.keeps {
		values, f.lost = carriedOver(f.payload(!f.keeps), f.payload(f.keeps), values)
	}
	f.editor = edit(f.payload(f.keeps), values)
	return f
}

func (f *form) payload(keepsFailure bool) action.Payload {
	if keepsFailure {
		return f.draft.Kept
	}
	return f.draft.Fresh
}

// reach names what the user must have seen before a copy is sent. A queue that the user has typed needs no second look.
func (f *form) reach(plan *action.Resend) string {
	address, vhost := f.sender.Location()
	if f.to.ToQueue {
		return digest(address, vhost)
	}
	return digest(address, vhost, plan.Queues, plan.Possible, plan.Open, plan.ToCaller)
}

// consent is the value of the tick that accepts the plan's risk, and no other.
func (f *form) consent(plan *action.Resend) string { return digest(f.to, plan.Queues, plan.Risk) }

// Describe fills in the page for the values of a form, which may be empty. It sends nothing.
func Describe(ctx context.Context, o Original, values url.Values, p *sendcopy.Page) {
	ctx, cancel := context.WithTimeout(ctx, previewTime)
	defer cancel()

	f := readForm(ctx, o, values)
	plan, err := action.PlanResend(ctx, o.Sender, f.to, f.editor.payload)

	p.Host, p.VHost = o.Sender.Location()
	p.Once = rand.Text()
	p.Editor = f.editor.Editor
	p.Target = sendcopy.Target(f.to)
	p.Failure = sendcopy.Failure{Exists: f.draft.HasFailure(), Kept: f.keeps, Parts: f.draft.Failure}
	p.Dropped = f.draft.Dropped

	p.Reach = sendcopy.Reach{
		Queues: plan.Queues, Possible: plan.Possible, Open: plan.Open, ToCaller: plan.ToCaller, Key: plan.Key,
		Seen: f.reach(plan), Refusal: cmp.Or(f.editor.mistake, plan.Refusal), Warnings: slices.Concat(f.warnings(), plan.Warnings),
	}
	switch {
	case err != nil && ctx.Err() != nil:
		p.Reach.Warnings = append(p.Reach.Warnings, "The checks have not finished. They run again before the copy is sent.")
	case err != nil:
		p.Reach.Refusal = cmp.Or(p.Reach.Refusal, err.Error())
	case plan.Risk != "":
		p.Reach.Consent = sendcopy.Consent{Label: consentLabel(plan.Risk), Value: f.consent(plan)}
		p.Reach.Consent.Given = values.Get(sendcopy.FieldAccept) == p.Reach.Consent.Value
	}
}

func (f *form) warnings() (lines []string) {
	if f.draft.NoOrigin != "" && f.to == f.draft.To {
		lines = append(lines, "The queue in which it failed is not known: "+f.draft.NoOrigin+".")
	}
	if f.lost {
		lines = append(lines, "You had edited a part that depends on the record of the failure, so that edit is gone.")
	}
	if !f.keeps {
		lines = append(lines, f.draft.Remarks...)
	}
	return append(lines, f.draft.Warnings...)
}

func consentLabel(risk source.Risk) string {
	if risk == source.RiskBCC {
		return "Use the route with BCC, although a queue named like the routing key would get the copy too"
	}
	return "Send it although a queue is at its length limit"
}

// obstacle returns why the user must look at the form again, or "".
func (f *form) obstacle(plan *action.Resend) string {
	switch {
	case f.lost:
		return "one of your edits has no place in this form of the message; check the form, and send again"
	case f.values.Get(sendcopy.FieldSeen) != f.reach(plan):
		return "the page had not shown where it goes now; check that below, and send again"
	case plan.Risk != "" && f.values.Get(sendcopy.FieldAccept) != f.consent(plan):
		return "it needs your consent below"
	}
	return ""
}

// Audit records a copy. It has neither edits nor the routing key, which may hold the application's data.
type Audit struct {
	Log *access.Audit
	// Entry says who sends, and from which source.
	Entry access.Entry
}

// send checks the form and sends its copy. It goes on if the browser leaves, so that a second click finds its result.
// It fails only if the audit log does.
func send(ctx context.Context, o Original, values url.Values, audit Audit) (Sent, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), sendTime)
	defer cancel()

	f := readForm(ctx, o, values)
	entry := f.audited(audit.Entry)
	if err := audit.Log.Write(entry); err != nil {
		return Sent{}, err
	}

	result := f.publish(ctx)
	result.At = time.Now()

	entry.Step = "end"
	entry.Outcome = result.Outcome.String()
	_ = audit.Log.Write(entry) // it is logged
	return Sent{Result: result, Form: withChoices(f.editor.changed, values)}, nil
}

func (f *form) audited(e access.Entry) access.Entry {
	e.Step = "send"
	e.Verb = "send"
	e.Outcome = "requested"
	e.Count = 1
	_, e.VHost = f.sender.Location()

	switch {
	case f.to.ToQueue:
		e.To = f.to.Queue
	case f.to.Exchange == "":
		e.To = f.to.Key
	default:
		e.Exchange = f.to.Exchange
	}
	return e
}

func (f *form) publish(ctx context.Context) sendcopy.Result {
	if f.editor.mistake != "" {
		return sendcopy.Result{Outcome: routereport.Refused, Reason: f.editor.mistake}
	}

	plan, err := action.PlanResend(ctx, f.sender, f.to, f.editor.payload)
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return sendcopy.Result{Outcome: routereport.Unsent, Reason: "the broker has not answered in time"}
	case err != nil:
		return sendcopy.Result{Outcome: routereport.Unsent, Reason: err.Error()}
	case plan.Refusal != "":
		return sendcopy.Result{Outcome: routereport.Refused, Reason: plan.Refusal}
	case f.obstacle(plan) != "":
		return sendcopy.Result{Outcome: routereport.Unsent, Reason: f.obstacle(plan)}
	}

	o, remarks := plan.Send(ctx)
	result := sendcopy.Result{
		Outcome: o.Fate, Reason: strings.TrimSuffix(o.Reason, "."), Remarks: remarks,
		Target: sendcopy.Target(f.to), Changes: f.editor.summary,
	}
	if len(plan.Possible) == 0 && !plan.Open {
		result.Queues = plan.Queues
	}
	return result
}
