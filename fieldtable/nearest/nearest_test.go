package nearest

import "testing"

func TestDistance(t *testing.T) {
	for _, tt := range []struct {
		a, b string
		want int
	}{
		{"", "", 0},
		{"", "abc", 3},
		{"abc", "", 3},
		{"queu", "queue", 1},
		{"x-deth", "x-death", 1},
		{"kitten", "sitting", 3},
		{"flaw", "lawn", 2},
	} {
		t.Run(tt.a+" "+tt.b, func(t *testing.T) {
			if got := Distance(tt.a, tt.b); got != tt.want {
				t.Errorf("%d, want %d", got, tt.want)
			}
			if got := Distance(tt.b, tt.a); got != tt.want {
				t.Errorf("the other way %d, want %d", got, tt.want)
			}
		})
	}
}

func TestWithinAgreesWithDistance(t *testing.T) {
	words := []string{""}
	for i := 0; len(words[i]) < 4; i++ {
		words = append(words, words[i]+"a", words[i]+"b", words[i]+"c")
	}
	for _, a := range words {
		for _, b := range words {
			want := Distance(a, b)
			if got, ok := Within(a, b, want); !ok || got != want {
				t.Errorf("%q to %q within %d: %d, %t", a, b, want, got, ok)
			}
			if _, ok := Within(a, b, want-1); ok {
				t.Errorf("%q to %q is within %d", a, b, want-1)
			}
		}
	}
}

func TestTo(t *testing.T) {
	words := []string{"mode", "memory", "queue"}
	for word, want := range map[string]string{"memori": "memory", "queu": "queue", "mod": "mode"} {
		if got := To(word, words); got != want {
			t.Errorf("%s: %s, want %s", word, got, want)
		}
	}
	if got := To("a", nil); got != "" {
		t.Errorf("of none: %q", got)
	}
}
