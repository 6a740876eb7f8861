package params

import (
	"net/http"
	"strconv"

	"github.com/go-chi/chi/v5"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/web/sources"
)

// Message returns the message that the URL of r names. Its number may differ from that in the path.
func Message(v sources.View, r *http.Request) (archive.Message, error) {
	ref, err := MessageRef(r)
	if err != nil {
		return archive.Message{}, err
	}
	return v.Resolve(r.Context(), ref)
}

// MessageRef returns how the URL of r names its message.
func MessageRef(r *http.Request) (sources.Ref, error) {
	seq, err := strconv.ParseUint(chi.URLParam(r, "seq"), 10, 64)
	if err != nil || seq == 0 {
		return sources.Ref{}, ErrNoPage
	}

	key, ok := address.Key{Source: chi.URLParam(r, "source"), Seq: seq}.WithStamp(r.URL.Query())
	if !ok || !isValid(key) {
		return sources.Ref{}, Invalid(address.Fingerprint,
			"This link has ended: its fingerprint is truncated, changed, or from a release before c38b438. Search for its message instead.")
	}
	return sources.Ref(key), nil
}

// ParseRef reads a message's number, with or without its source and its [address.Key.Stamp].
func ParseRef(text string) (ref sources.Ref, ok bool) {
	key, ok := address.ParseKey(text)
	return sources.Ref(key), ok && isValid(key)
}

func isValid(k address.Key) bool { return k.Fingerprint == "" || sources.IsFingerprint(k.Fingerprint) }

// Key returns how the links of a page name a stored message.
func Key(v sources.View, m archive.Message) address.Key { return address.Key(v.Ref(m)) }
