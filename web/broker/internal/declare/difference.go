// Package declare learns the properties of a queue or exchange from declares that the broker refuses.
package declare

import (
	"errors"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/internal/channels"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// difference is the first property in which a declare differs from what exists.
type difference struct {
	Name    string
	Set     routing.Answer // whether the property has a value; unknown if the reply ends before it says so
	Current string         // that value; empty if the reply is cut off
	kind    string         // its AMQP type, which the reply names only if the declare lacked the property
	CutOff  bool           // the reply did not fit into 255 bytes
	// accepted is set instead of all that if the broker found no difference.
	accepted bool
}

// ToFail runs declare on a channel of its own. It returns the zero difference if the broker
// refuses for another reason, such as a missing permission.
func ToFail(conn *amqp.Connection, declare func(*amqp.Channel) error) (difference, error) {
	ch, err := channels.Open(conn)
	if errors.Is(err, amqp.ErrChannelMax) {
		return difference{}, nil
	}
	if err != nil {
		return difference{}, err
	}
	err = declare(ch)
	if e, ok := errors.AsType[*amqp.Error](err); ok && e.Server && !conn.IsClosed() {
		return differenceIn(e), nil
	}
	if err != nil {
		return difference{}, err
	}
	return difference{accepted: true}, ch.Close()
}

// differenceIn parses "inequivalent arg 'NAME' for …: received … but current is CURRENT", where
// CURRENT is "none", "'V'" or "the value 'V' of type 'T'".
func differenceIn(e *amqp.Error) (d difference) {
	rest, found := strings.CutPrefix(e.Reason, "PRECONDITION_FAILED - inequivalent arg '")
	if !found {
		return d
	}
	d.Name, _, _ = strings.Cut(rest, "'")
	const marker, typeMarker = " but current is ", "' of type '"
	at := strings.LastIndex(rest, marker)
	if at < 0 {
		d.CutOff = true
		return d
	}
	current := rest[at+len(marker):]
	if current == "none" {
		d.Set = routing.No
		return d
	}
	quoted, typed := strings.CutPrefix(current, "the value ")
	if strings.HasPrefix(quoted, "'") {
		d.Set = routing.Yes
	}
	if d.Set != routing.Yes || len(quoted) < 2 || !strings.HasSuffix(quoted, "'") {
		d.CutOff = true
		return d
	}
	d.Current = quoted[1 : len(quoted)-1]
	if at := strings.LastIndex(d.Current, typeMarker); typed && at >= 0 {
		d.Current, d.kind = d.Current[:at], d.Current[at+len(typeMarker):]
	}
	return d
}
