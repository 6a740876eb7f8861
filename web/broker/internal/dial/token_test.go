package dial

import (
	"testing"
	"testing/synctest"
)

// The broker closes the connection at a secret that it refuses, and so requeues what is held.
func TestOnlyAWholeValidTokenReplacesOne(t *testing.T) {
	old, fresh := tokenWith(`{"exp":9700000000}`), tokenWith(`{"exp":9800000000}`)
	for name, c := range map[string]struct {
		reads []string
		want  string
	}{
		"a new token":      {[]string{fresh}, fresh},
		"an expired token": {[]string{tokenWith(`{"exp":1}`)}, old},
		"a password":       {[]string{"hunter2"}, old},
		"half of a token":  {[]string{fresh[:len(fresh)-3], fresh}, old},
	} {
		synctest.Test(t, func(t *testing.T) {
			cfg := Config{URL: "amqp://ann@broker.invalid", Password: old}
			reads := 0
			cfg.Reread = func() (Config, error) {
				reads++
				return Config{URL: cfg.URL, Password: c.reads[min(reads, len(c.reads))-1]}, nil
			}
			d, err := New(cfg)
			if err != nil {
				t.Fatal(err)
			}

			if got, err := d.nextToken(t.Context(), d.current()); got.password != c.want || err != nil {
				t.Errorf("%s: got %s, %v, want %s", name, got.password, err, c.want)
			}
		})
	}
}
