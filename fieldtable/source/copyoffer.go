package source

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// KindNotFound says that the broker has answered 404. [Status.Missing] tells whether the name is really unknown to it.
const KindNotFound ErrorKind = "not_found"

// CopyOffer is the step that copies more of an exchange. WidenCopy takes it.
type CopyOffer struct {
	Exchange string
	// ByKey is set for a direct exchange, which has no wildcard. The step then takes keys, and does not copy everything.
	ByKey bool
	// TakesKeys is set if keys can be given instead, as for a topic exchange or one of unknown type. ByKey implies it.
	TakesKeys bool
	// Taken is set while Keys are being copied as a page has asked, so that the step only changes them.
	Taken bool
	// Listed is set if the management API has shown the exchange's bindings.
	Listed bool
	// Keys are those being copied, or else those that are bound now, also by temporary subscribers.
	Keys []string
	// Findings are what the step would risk. It accepts exactly the refusals among them.
	Findings []Finding
	// Refusal is set if a known risk forbids the step. It has whole sentences, and names the flags.
	Refusal string
}

// Accepts returns the risks that the step accepts. A forbidden step accepts none.
func (o *CopyOffer) Accepts() (risks []Risk) {
	for _, f := range o.Findings {
		if f.Verdict == Refuse && o.Refusal == "" {
			risks = append(risks, f.Risk)
		}
	}
	return risks
}

// CopyRequest takes the step of a CopyOffer.
type CopyRequest struct {
	// Keys replace those that are being copied. Without any, everything is copied.
	Keys []string
	// Accept has the risks that the user has seen beside the button.
	Accept []Risk
}

// Bindings returns the binding keys that the copy needs.
func (r *CopyRequest) Bindings() []string {
	if len(r.Keys) == 0 {
		return []string{"#"}
	}
	return r.Keys
}

// mostKeys bounds the keys of a field, since each binding is a write to the broker's metadata store.
const mostKeys = 1000

// JoinKeys writes binding keys on one line, separated by commas. It quotes those that [SplitKeys] would misread.
func JoinKeys(keys []string) string {
	written := make([]string, len(keys))
	for i, key := range keys {
		written[i] = strconv.Quote(key)
		needsNoEscape := written[i] == `"`+key+`"`
		if needsNoEscape && key != "" && key == strings.TrimSpace(key) && !strings.Contains(key, ",") {
			written[i] = key
		}
	}
	return strings.Join(written, ", ")
}

// SplitKeys reads the keys of such a line, each once. It ignores spaces around a key, and commas without one.
func SplitKeys(line string) (keys []string, err error) {
	for line = strings.TrimSpace(line); line != ""; line = strings.TrimSpace(line) {
		if line[0] == ',' {
			line = line[1:]
			continue
		}

		var key string
		if key, line, err = cutKey(line); err != nil {
			return nil, err
		}
		if !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
		if len(keys) > mostKeys {
			return nil, fmt.Errorf("a copy is limited to %d keys", mostKeys)
		}
	}
	return keys, nil
}

// cutKey returns the key with which a line begins, and what follows its comma.
func cutKey(line string) (key, rest string, err error) {
	if line[0] != '"' {
		key, rest, _ = strings.Cut(line, ",")
		return strings.TrimSpace(key), rest, nil
	}

	quoted, err := strconv.QuotedPrefix(line)
	between, rest, _ := strings.Cut(line[len(quoted):], ",")
	if err != nil || strings.TrimSpace(between) != "" {
		return "", "", fmt.Errorf(`the key %s is not quoted properly: write keys as in error, "a, b", ""`, line)
	}
	key, err = strconv.Unquote(quoted)
	return key, rest, err
}
