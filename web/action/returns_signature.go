package action

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action/internal/framework"
)

// signature is what a redriven message is recognized by when it fails again. A redrive keeps one for each message, so
// the id and the body are hashes.
type signature struct {
	id, body uint64 // id is 0 if the message has none
	redrives int32
	// reencoded says that its framework parks a failure as a new message, without our headers.
	reencoded bool
}

// arrival is a dead letter that may be one that was redriven.
type arrival struct {
	signature
	trail *trail
	// unreadable says that it is in a framework's wrapper, which could not be opened.
	unreadable bool
}

func shortHash(b []byte) uint64 {
	sum := sha256.Sum256(b)
	return binary.BigEndian.Uint64(sum[:])
}

func signatureOf(out *outgoing) signature {
	headers, _ := wire.ViewContentHeader(out.header).HeaderTable()
	s := signature{body: shortHash(out.body), redrives: redriveCount(fieldtable.View(headers, fieldtable.Lenient()))}
	if id := out.identity(); id != "" {
		s.id = shortHash([]byte(id))
	}
	if f := out.trail.failure; f != nil {
		s.reencoded = framework.Named(f.Convention).Reencodes
	}
	return s
}

func redriveCount(headers fieldtable.Table) int32 {
	return int32(redrivesIn(headers)) // #nosec G115 -- at most 1<<30
}

// arrivalOf undoes what the framework has done to the body. It does not ask the broker.
func (p *preparer) arrivalOf(m archive.Message) arrival {
	out := outgoing{header: m.Header().Payload(), body: m.Body(), trail: p.trailOf(m)}
	a := arrival{trail: out.trail}
	if f := out.trail.failure; f != nil {
		a.unreadable = p.resetBody(f, &out) != ""
	}

	a.signature = signatureOf(&out)
	a.redrives = cmp.Or(redriveCount(out.trail.headers), a.redrives)
	return a
}

// plausible reports whether an arrival's count of redrives allows it to be the message that was sent.
func (sent signature) plausible(a signature) bool {
	return sent.redrives == a.redrives || sent.redrives == 0 || (sent.reencoded && a.reencoded)
}

func (sent signature) sameID(a signature) bool { return sent.id != 0 && sent.id == a.id }

// matches goes by the id, or else by the body and the count of redrives.
func (sent signature) matches(a signature) bool {
	sameBody := (sent.id == 0 || a.id == 0) && sent.body == a.body
	return sent.sameID(a) || (sameBody && sent.plausible(a))
}

// keepsHeaders reports whether the way in which it has failed is known to keep the count of redrives.
func (a *arrival) keepsHeaders() bool {
	f := a.trail.failure
	return f != nil && (f.Convention == "rabbitmq" || f.Convention == "spring")
}
