package repeats

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// overwrite searches a text with or without an index.
func overwrite(text string, indexed bool, wanted ...string) string {
	var secrets []Secret
	for _, s := range wanted {
		secrets = AppendSecret(secrets, Secret{Text: []byte(s)})
	}
	for i := 0; indexed && i <= fewSecrets; i++ {
		secrets = AppendSecret(secrets, Secret{Text: fmt.Append(nil, "\xff absent ", i)})
	}

	data := []byte(text)
	for _, e := range FindVerbatim(data, []Range{{0, len(data)}}, secrets) {
		e.Apply(data)
	}
	return string(data)
}

func TestFindVerbatim(t *testing.T) {
	for _, c := range []struct{ text, secret, want string }{
		{"a 12345678, 1234567812345678.", "12345678", "a ********, ****************."},
		{"a 1234567", "1234567", "a 1234567"},
		{"a 1234567 8", "12345678", "a 1234567 8"},
		{"a 12345678\nb", " 12345678\n", "a ********\nb"},
		{`{"error":"no 12345678","queue":"12345678.q"}`, "12345678", `{"error":"no ********","queue":"12345678.q"}`},
		{`[{"routing-keys":["12345678"]},"12345678"]`, "12345678", `[{"routing-keys":["12345678"]},"********"]`},
		{`{"failed":{"card":41},"n":1}`, `{"card":41}`, `{"failed":"*********","n":1}`},
		{`{"card":41}`, `{"card":41}`, `***********`},
	} {
		for _, indexed := range []bool{false, true} {
			if got := overwrite(c.text, indexed, c.secret); got != c.want {
				t.Errorf("%q in %q, indexed %t: got %q, want %q", c.secret, c.text, indexed, got, c.want)
			}
		}
	}
}

// With 1 MiB, a quadratic search would take minutes.
func TestFindVerbatimInHostileText(t *testing.T) {
	const size = 1 << 20
	run := strings.Repeat("a", size)
	var many, nested []string
	for i := range size / 16 {
		many = append(many, fmt.Sprintf("aaaaaaaa%08d", i))
	}
	for i := range 1400 {
		nested = append(nested, run[:MinSecret+i])
	}

	for name, c := range map[string]struct {
		secrets []string
		left    int
	}{
		"a long secret that nearly matches everywhere": {[]string{run[:size/2] + "b"}, size},
		"many secrets with one beginning":              {many, size},
		"many secrets that match everywhere":           {nested, 0},
	} {
		began := time.Now()
		left := strings.Count(overwrite(run, false, c.secrets...), "a")
		if took := time.Since(began); left != c.left || took > 10*time.Second {
			t.Errorf("%s: %d bytes are left after %s, want %d", name, left, took, c.left)
		}
	}
}

func TestAppendSecretsReadsNestedValuesOnce(t *testing.T) {
	const depth = 400
	text := []byte(strings.Repeat(`{"headers":{},"user_id":`, depth) + `"a\/secret"` + strings.Repeat("}", depth))
	rules := Rules{Header: func([]byte) bool { return false }, Properties: []string{"user_id"}}

	var got []string
	for _, s := range AppendSecrets(nil, text, rules.Find(text, Place{})) {
		got = append(got, string(s.Text))
	}
	if want := []string{`a\/secret`, "a/secret"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func FuzzFindVerbatim(f *testing.F) {
	f.Add("x 12345678 abcdefgh12345678", "12345678", "bcdefgh1")
	f.Add(`{"a":"12345678","b":[12345678]}`, "12345678", `"b":[123`)
	f.Fuzz(func(t *testing.T, text, first, second string) {
		isFact := func(s jsonString) bool { return IsFact(s.member, []byte(text[s.From:s.To])) }
		if slices.ContainsFunc(slices.Collect(stringsIn([]byte(text))), isFact) {
			t.Skip("a failure's fact stays")
		}

		for _, indexed := range []bool{false, true} {
			got := overwrite(text, indexed, first, second)
			for _, secret := range []string{first, second} {
				searched := len(secret) >= MinSecret && !bytes.ContainsAny([]byte(secret), "*\"\x00")
				if len(got) != len(text) || (searched && strings.Contains(got, secret)) {
					t.Errorf("indexed %t: %q still has %q", indexed, got, secret)
				}
			}
		}
	})
}
