package query

import "testing"

func TestInBodyAnyCase(t *testing.T) {
	const text = `{"id":"3f2a-zz.1","name":"M\u00fcller","unit":"5\u212a"}`
	expectVerdicts(t, bodyMessage(text, 0), map[string]Verdict{
		InBodyAnyCase("3F2A-ZZ.1"): Yes, InBodyAnyCase("3F2A.ZZ"): No, InBodyAnyCase("MÜLLER"): Yes, InBodyAnyCase("5k"): Yes,
	})
	expectVerdicts(t, bodyMessage(text, 20), map[string]Verdict{InBodyAnyCase("3F2A-zz"): Yes, InBodyAnyCase("unit"): Damaged})
}
