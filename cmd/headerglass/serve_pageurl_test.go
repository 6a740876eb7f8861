package main

import "testing"

func TestPageURL(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		listening string
		hosts     []string
		want      string
	}{
		{"http://127.0.0.1:8080/", nil, "http://127.0.0.1:8080/"},
		{"http://[::]:8080/", nil, ""},
		{"https://[::]:8443/hg/", []string{"explorer.example.com:8443"}, "https://explorer.example.com:8443/hg/"},
		{"https://[::]:8443/", []string{"explorer.example.com"}, "https://explorer.example.com/"},
		{"http://[::]:8080/", []string{"a.example.com", "b.example.com"}, ""},
	} {
		var f explorerFlags
		f.AllowHost = tc.hosts
		if got := f.pageURL(tc.listening); got != tc.want {
			t.Errorf("%s with %q: got %q, want %q", tc.listening, tc.hosts, got, tc.want)
		}
	}
}
