package fieldtable_test

import (
	"fmt"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

func ExampleValue_String() {
	encoded := encode.Table(func(e *encode.Encoder) {
		e.Decimal("total", 2, 4250)
		e.Nested("shipping", func(e *encode.Encoder) {
			e.Str("country", "DE")
			e.Array("parcels", func(e *encode.Encoder) { e.Int32("", 7) })
		})
	})
	for scan := fieldtable.View(encoded, fieldtable.Lenient()).Scan(); scan.Next(); {
		fmt.Println(scan.Value())
	}

	// Output:
	// 42.50
	// {country: DE, parcels: [7]}
}
