package fieldtable_test

import (
	"errors"
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

func TestViewPrefixReadsTheFieldsBeforeTheCut(t *testing.T) {
	const afterTenant = 20

	whole := encode.Table(func(e *encode.Encoder) {
		e.Str("tenant", "acme")
		e.Nested("ctx", func(e *encode.Encoder) { e.Int64("retries", 3) })
	})
	for n := range len(whole) + 1 {
		table := fieldtable.ViewPrefix(whole[:n:n], nil)
		if _, found := table.Get("tenant"); found != (n >= afterTenant) {
			t.Errorf("%d bytes: tenant is found: %v", n, found)
		}
		if err := table.Valid(); (err == nil) != (n == len(whole)) {
			t.Errorf("%d bytes: got the error %v", n, err)
		}

		_, err := fieldtable.View(whole[:n], nil).Lookup("tenant")
		if n >= 4 && n < len(whole) && !errors.Is(err, fieldtable.ErrTableLengthOverrun) {
			t.Errorf("%d bytes: View gives %v", n, err)
		}
	}
}
