package capture

import "encoding/json"

// recordedSource is the member source of an exported message.
type recordedSource string

// UnmarshalJSON ignores a value that is not text, since a message is whole without its source.
func (s *recordedSource) UnmarshalJSON(value []byte) error {
	var name string
	_ = json.Unmarshal(value, &name)
	*s = recordedSource(name)
	return nil
}
