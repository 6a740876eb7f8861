package address

import (
	"net/url"
	"strconv"
	"strings"
	"time"
)

// The parameters that tie the number in a URL to one message.
const (
	Fingerprint = "f"
	Seen        = "seen" // Key.Received
)

// KeyOf returns the key of a message. Pasted bytes have no number, and get the zero Key.
func KeyOf(source string, seq uint64, fingerprint string, received time.Time) Key {
	if seq == 0 {
		return Key{}
	}
	return Key{Source: source, Seq: seq, Fingerprint: fingerprint, Received: received.UnixMilli()}
}

// Stamp is the suffix that ties [Key.String] to one message, as in "orders:5@mfk2x1c0~4c3kq7zpd2". It is "" for a bare number.
func (k Key) Stamp() string {
	if k.Fingerprint == "" && k.Received == 0 {
		return ""
	}
	return "@" + strconv.FormatInt(k.Received, 36) + "~" + k.Fingerprint
}

// Stamped is the whole key as one value, which [ParseKey] reads.
func (k Key) Stamped() string { return k.String() + k.Stamp() }

// ParseKey reads a number, with or without a source and a stamp. It does not check the fingerprint.
func ParseKey(text string) (k Key, ok bool) {
	number, stamp, stamped := strings.Cut(text, "@")
	if source, rest, named := strings.Cut(number, ":"); named {
		k.Source = source
		number = rest
	}

	var err error
	if k.Seq, err = strconv.ParseUint(number, 10, 64); err != nil || k.Seq == 0 {
		return k, false
	}
	if !stamped {
		return k, true
	}

	received, fingerprint, _ := strings.Cut(stamp, "~")
	k.Fingerprint = fingerprint
	k.Received, err = strconv.ParseInt(received, 36, 64)
	return k, err == nil
}

// WithStamp returns k with the parameters of its URL.
func (k Key) WithStamp(values url.Values) (_ Key, ok bool) {
	k.Fingerprint = values.Get(Fingerprint)
	if values.Get(Seen) == "" {
		return k, true
	}

	var err error
	k.Received, err = strconv.ParseInt(values.Get(Seen), 36, 64)
	return k, err == nil
}

// Is reports whether both keys have the same source and number.
func (k Key) Is(other Key) bool { return k.Source == other.Source && k.Seq == other.Seq }

// fields are the parameters that WithStamp reads.
func (k Key) fields() [][2]string {
	if k.Fingerprint == "" {
		return nil
	}
	return [][2]string{{Fingerprint, k.Fingerprint}, {Seen, strconv.FormatInt(k.Received, 36)}}
}

// stamped adds the fields of k to a URL.
func stamped(link string, k Key) string {
	for _, field := range k.fields() {
		link = WithParameter(link, field[0], field[1])
	}
	return link
}

// WithParameter adds a parameter to a URL that has no fragment.
func WithParameter(link, name, value string) string {
	separator := "?"
	if strings.Contains(link, "?") {
		separator = "&"
	}
	return link + separator + name + "=" + url.QueryEscape(value)
}
