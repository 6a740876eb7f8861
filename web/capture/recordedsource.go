package capture

import (
	"encoding/json"

	"github.com/go-json-experiment/json/jsontext"
)

// recordedSource is the member source of an exported message.
type recordedSource string

// UnmarshalJSON ignores a value that is not text, since a message is whole without its source.
func (s *recordedSource) UnmarshalJSON(value []byte) error {
	name, _ := jsontext.AppendUnquote(nil, value)
	*s = recordedSource(name)
	return nil
}

// An export of several sources names those of which it has no message, as a JSON array. Without that, an export of
// a full and an empty queue could not be told from an export of one queue. Each place is one that earlier releases ignore.
const (
	// EmptySourcesMember is the member of the last line of an export.jsonl.
	EmptySourcesMember = "empty_sources"
	// EmptySourcesFile is the file of an export.zip.
	EmptySourcesFile = "empty-sources.json"
)

// sourceNames is such an array.
type sourceNames []string

// UnmarshalJSON ignores any other value, as that of recordedSource does.
func (s *sourceNames) UnmarshalJSON(value []byte) error {
	*s = parseSourceNames(value)
	return nil
}

func parseSourceNames(text []byte) (names []string) {
	if json.Unmarshal(text, &names) != nil {
		return nil
	}
	return names
}
