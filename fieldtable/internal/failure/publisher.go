package failure

import (
	"bytes"

	"github.com/headerglass/headerglass/fieldtable"
)

// IsSymfonyJob reports whether Symfony Messenger has serialized a message. Its default serializer writes no header.
func IsSymfonyJob(headers fieldtable.Table, body []byte) bool {
	if bytes.HasPrefix(body, []byte(phpEnvelope)) || bytes.HasPrefix(body, []byte(phpEnvelopeBase64)) {
		return true
	}

	for field, err := range headers.All() {
		if err == nil && bytes.HasPrefix(field.Name, []byte("X-Message-Stamp-")) {
			return true
		}
	}
	return false
}
