package fieldtable_test

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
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

// paths returns that of every value that a scanner reaches, and the damage that it meets.
func paths(s *fieldtable.Scanner) (found []string, damage []error) {
	for s.Next() {
		found = append(found, string(s.AppendPath(nil)))
		if inner, ok := s.Into(); ok {
			nested, errs := paths(&inner)
			found = append(found, nested...)
			damage = append(damage, errs...)
		}
	}
	if err := s.Err(); err != nil {
		damage = append(damage, err)
	}
	return found, damage
}

func TestViewPrefixReadsNestedValuesUpToTheCut(t *testing.T) {
	whole := encode.Table(func(e *encode.Encoder) {
		e.Str("tenant", "acme")
		e.Array("x-death", func(e *encode.Encoder) {
			e.Nested("", func(e *encode.Encoder) {
				e.Int64("count", 3)
				e.Str("queue", "orders")
				e.Str("reason", "rejected")
			})
		})
		e.Str("last", "z")
	})
	afterQueue := bytes.Index(whole, []byte("orders")) + len("orders")

	const firstTag = 12
	for n := firstTag; n < len(whole); n++ {
		table := fieldtable.ViewPrefix(whole[:n:n], nil)
		found, damage := paths(new(table.Scan()))
		if slices.Contains(found, "x-death[0].queue") != (n >= afterQueue) {
			t.Errorf("%d bytes: found %q", n, found)
		}
		if len(damage) != 1 || damage[0].Error() != table.Valid().Error() {
			t.Fatalf("%d bytes: scanning meets %q, and Valid %q; want the same damage once", n, damage, table.Valid())
		}

		e, _ := errors.AsType[*fieldtable.SyntaxError](damage[0])
		if e.Offset == 0 || e.Offset > n || e.Have != n || fmt.Sprint(e.Missing) != fmt.Sprint(len(whole)-n) {
			t.Errorf("%d of %d bytes: %+v", n, len(whole), e)
		}
	}

	cut := fieldtable.ViewPrefix(whole[:afterQueue], nil)
	if way, ok := cut.Descend(bytes.Index(whole, []byte("queue")) - 1); !ok || len(way) != 3 {
		t.Errorf("the way to the queue is %v", way)
	}
	if got := cut.Valid().Error(); !strings.Contains(got, "in x-death[0]; the table is cut after") {
		t.Errorf("got %q", got)
	}
}

func TestViewPrefixDoesNotEnterAValueWithAWrongLength(t *testing.T) {
	table := fieldtable.ViewPrefix([]byte("\x00\x00\x00\x20\x01aF\x7f\x00\x00\x00\x01bV"), nil)
	if found, damage := paths(new(table.Scan())); len(found) > 0 || !errors.Is(damage[0], fieldtable.ErrLengthOverrun) {
		t.Errorf("found %q, with the damage %q", found, damage)
	}
}

func FuzzViewPrefix(f *testing.F) {
	f.Add([]byte("\x00\x00\x00\x20\x01aA\x00\x00\x00\x10F\x00\x00\x00\x08\x01bV"))
	f.Fuzz(func(t *testing.T, data []byte) {
		table := fieldtable.ViewPrefix(data, nil)
		if _, damage := paths(new(table.Scan())); (len(damage) == 0) != (table.Valid() == nil) {
			t.Errorf("scanning meets %q, and Valid %v", damage, table.Valid())
		}
		for offset := range data {
			table.Descend(offset)
		}
		fieldtable.Hints(table)
	})
}
