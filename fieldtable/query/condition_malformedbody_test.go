package query

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

func TestOnlyAWholeBodyIsMalformed(t *testing.T) {
	const filter = `malformed($body)`

	json := wire.Property{Name: "content_type", Raw: []byte("application/json")}
	expectVerdicts(t, bodyMessage(orderBody, 0, json), map[string]Verdict{filter: No})
	expectVerdicts(t, bodyMessage(orderBody, 20, json), map[string]Verdict{filter: Damaged})
	expectVerdicts(t, bodyMessage(orderBody[:20], 0, json), map[string]Verdict{filter: Yes, `malformed()`: No})
	expectVerdicts(t, bodyMessage(orderBody[:20], 0), map[string]Verdict{filter: No})
}
