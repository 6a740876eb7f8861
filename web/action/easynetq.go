package action

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// unwrapEasyNetQ replaces EasyNetQ's error message with the message in it. The wrapper is JSON, so the
// wire types of the headers are already lost. Like a dead-lettering, it does not bring the expiration back.
func unwrapEasyNetQ(out *outgoing) error {
	var wrapper struct {
		Message         *string
		BasicProperties map[string]any
	}
	in := json.NewDecoder(bytes.NewReader(bytes.TrimPrefix(out.body, []byte("\ufeff"))))
	in.UseNumber()
	if in.Decode(&wrapper) != nil || wrapper.Message == nil {
		return errors.New("it is not JSON with a Message")
	}
	properties := slices.DeleteFunc(encode.Properties(wrapper.BasicProperties), func(p wire.Property) bool { return p.Name == "expiration" })
	out.body = []byte(*wrapper.Message)
	out.header = wire.AppendContentHeaderPayload(nil, uint64(len(out.body)), properties...)
	out.note("unwrap the message from EasyNetQ's error message")
	return nil
}
