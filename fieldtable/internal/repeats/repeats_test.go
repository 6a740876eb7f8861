package repeats

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
)

func redact(text string, at Place) string {
	rules := Rules{
		Header: func(name []byte) bool {
			return bytes.EqualFold(name, []byte("token")) || bytes.EqualFold(name, []byte("CC"))
		},
		Properties: []string{"user_id", "expiration"},
	}
	edited := []byte(text)
	for _, e := range rules.Find(edited, at) {
		e.Apply(edited)
	}
	return string(edited)
}

// cases has a text and what becomes of it. An empty result means that every byte stays.
func cases() [][2]string {
	return [][2]string{
		{`{"headers":{"Token":"abc","n":"abc"}}`, `{"headers":{"Token":"***","n":"abc"}}`},
		{`[{"a":{"Headers" : {"x":[{"token":"a\"\\"}]}}}]`, `[{"a":{"Headers" : {"x":[{"token":"*****"}]}}}]`},
		{"\ufeff\n" + `{"\u0068eaders":{"t\u006fken":"abc"}}`, "\ufeff\n" + `{"\u0068eaders":{"t\u006fken":"***"}}`},
		{`{"headers":{"token":{"Type":14,"Value":"}"},"n":1}}`, `{"headers":{"token":"*********************","n":1}}`},
		{`{"headers":{"token":12345,"token":12,"token":true}}`, `{"headers":{"token":"***","token":0 ,"token":"**"}}`},
		{`{"headers":{"token":null,"token":""}}`, ""},
		{`{"headers":[{"value":"abc","key":"token"},{"key":"n","value":"abc"}]}`, `{"headers":[{"value":"***","key":"token"},{"key":"n","value":"abc"}]}`},
		{`{"headers":[["token","abc"],["n","abc"]]}`, `{"headers":[["token","***"],["n","abc"]]}`},
		{`{"headers":["token","amount"],"user_id":"ann"}`, ""},

		{`{"m":"{\"é\":1,\"headers\":{\"token\":\"abc\"}}"}`, `{"m":"{\"é\":1,\"headers\":{\"token\":\"***\"}}"}`},
		{`{"headers":"{\u0022token\u0022:[\u0022a\u0022]}"}`, `{"headers":"{\u0022token\u0022:0              }"}`},
		{`"{\"headers\":{\"token\":\"abc\"}}"`, `"{\"headers\":{\"token\":\"***\"}}"`},
		{`{"m":" \r\n\t\u0020{\"headers\":{\"token\":\"abc\"}}"}`, `{"m":" \r\n\t\u0020{\"headers\":{\"token\":\"***\"}}"}`},
		{`{"originalHeaders":{"token":"abc"},"n":{"token":"abc"}}`, `{"originalHeaders":{"token":"***"},"n":{"token":"abc"}}`},
		{`{"original_headers":" {\"token\":\"abc\"}"}`, `{"original_headers":" {\"token\":\"***\"}"}`},

		{`{"BasicProperties":{"UserId":"ann","AppId":"shop"}}`, `{"BasicProperties":{"UserId":"***","AppId":"shop"}}`},
		{`{"properties":{"user_id":"ann","headers":null}}`, `{"properties":{"user_id":"***","headers":null}}`},
		{`{"properties":{"userId":"ann"},"body":{"userId":"bob"},"headers":{}}`, `{"properties":{"userId":"***"},"body":{"userId":"bob"},"headers":{}}`},
		{`{"user-id":"ann","headers":{"user_id":"bob"}}`, `{"user-id":"***","headers":{"user_id":"bob"}}`},
		{
			`{"headers":{"x-death":[{"routing-keys":["k","cc"],"original-expiration":"60"}]}}`,
			`{"headers":{"x-death":[{"routing-keys":["k","**"],"original-expiration":"**"}]}}`,
		},

		{`{"token":"abc","user_id":"ann","note":"headers","my_headers":{"token":"abc"}}`, ""},
		{`{"type":"Feature","properties":{"user_id":7}}`, ""},
		{`{"headers":{},"data":{"token":"abc"}}`, ""},
		{`text {"headers":{"token":"abc"}}`, ""},

		{`{"headers":{"token":"ab`, `{"headers":{"token":"**`},
		{`{"headers":{"token":{"a":"b`, `{"headers":{"token":"******`},
		{`{"a":NaN,,}` + "\n" + `{"headers":{"token":"abc",}}`, `{"a":NaN,,}` + "\n" + `{"headers":{"token":"***",}}`},
	}
}

func TestFind(t *testing.T) {
	for _, c := range cases() {
		want := c[1]
		if want == "" {
			want = c[0]
		}
		if got := redact(c[0], Place{}); got != want {
			t.Errorf("%s\n got %s\nwant %s", c[0], got, want)
		}
	}
}

func TestFindInAKnownWrapper(t *testing.T) {
	const text, want = `[{"properties":{"user_id":"ann"}}]`, `[{"properties":{"user_id":"***"}}]`
	if got := redact(text, Place{Wrapper: true}); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestFindBelowEndlessNesting(t *testing.T) {
	text := `{"headers":` + strings.Repeat(`{"a":`, 1_000_000) + `{"token":"s3cret"}`
	if strings.Contains(redact(text, Place{}), "s3cret") {
		t.Error("the value is still there")
	}
}

func FuzzFind(f *testing.F) {
	for _, c := range cases() {
		f.Add(c[0])
	}
	f.Fuzz(func(t *testing.T, text string) {
		got := redact(text, Place{})
		if !json.Valid([]byte(text)) {
			return
		}
		if !json.Valid([]byte(got)) {
			t.Errorf("%s became %s, which is not JSON", text, got)
		}
	})
}
