package query

import "testing"

func TestRequiredText(t *testing.T) {
	for filter, want := range map[string]string{
		"anywhere('d9-28')": "d9-28", "anywhere('4711')": "", "anywhere('beef')": "", "anywhere('5e-7')": "", "anywhere('ALS')": "",
		"anywhere('-in')": "", "anywhere('1.2.3')": "1.2.3", "anywhere('größe')": "", "NOT anywhere('x1')": "",
		"a = 1 AND anywhere('x1')": "x1", "a = 1 OR anywhere('x1')": "",
		"a LIKE 'x%long%y_z'": "long", `a LIKE "%12%"`: "", "a NOT LIKE '%x%'": "", "$failure.template LIKE '%#%'": "", "$body LIKE '%x%'": "",
		"a MATCHES '^00-[0-9]{6}a'": "00-", "a MATCHES 'abc|d'": "", "a MATCHES '(abc)?d'": "d", "a MATCHES '(?i)kelvin'": "",
	} {
		q, err := Compile(filter)
		if err != nil {
			t.Fatal(filter, err)
		}
		if got := requiredText(q.root); got != want {
			t.Errorf("%s requires %q, want %q", filter, got, want)
		}
	}
}
