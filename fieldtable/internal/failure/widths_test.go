package failure

import "testing"

func TestNamesNumericType(t *testing.T) {
	for text, want := range map[string]bool{
		"class java.lang.Byte cannot be cast to class java.lang.Integer":       true,
		"java.lang.Short cannot be cast to java.lang.Long":                     true,
		"Unable to cast object of type 'System.SByte' to type 'System.Int32'.": true,
		"interface conversion: interface {} is int8, not int64":                true,
		"invalid type: expected u32":                                           true,
		"Cannot convert the header to Long":                                    true,
		"unknown tenant hooli":                                                 false,
		"the request took too long":                                            false,
		"Short read from the endpoint":                                         false,
		"order number 17 is a double booking":                                  false,
		"'utf-8' codec can't decode byte 0xff":                                 false,
		"Internal Server Error at i18n.print":                                  false,
		"":                                                                     false,
	} {
		if got := NamesNumericType([]byte(text)); got != want {
			t.Errorf("%q: got %t, want %t", text, got, want)
		}
	}
}
