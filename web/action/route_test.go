package action

import (
	"regexp"
	"testing"

	"github.com/headerglass/headerglass/web/action/internal/framework"
)

func TestChooseRoute(t *testing.T) {
	const refused = routeKind(99)
	for name, tc := range map[string]struct {
		key                   string
		celery, deadLetterKey bool
		original, consumed    bool
		copied, restoring     bool
		likeKey               answer
		noDeclare, noDefault  bool
		want                  routeKind
		warned                bool
	}{
		"the key is the name":                   {key: "work", likeKey: yes, want: byName},
		"Celery, with a dead-letter key":        {celery: true, deadLetterKey: true, likeKey: no, want: byExchange, warned: true},
		"Celery, the same, and no declaring":    {celery: true, deadLetterKey: true, noDeclare: true, want: byName},
		"Celery, and the key is the name":       {celery: true, key: "work", likeKey: yes, want: byName},
		"Celery":                                {celery: true, likeKey: no, want: byExchange, warned: true},
		"Celery, and the user may not declare":  {celery: true, likeKey: no, noDeclare: true, want: byNameWithKey, warned: true},
		"Celery, and a queue like the key":      {celery: true, likeKey: yes, want: byExchange, warned: true},
		"Celery, and nothing can be checked":    {celery: true, noDeclare: true, want: byNameWithKey, warned: true},
		"the original exchange":                 {original: true, consumed: true, want: byOriginal},
		"the same, and no other is allowed":     {original: true, noDeclare: true, noDefault: true, want: byOriginal},
		"the same, and the key is the name":     {original: true, key: "work", want: byName},
		"an explorer copies from it":            {original: true, copied: true, want: byExchange},
		"the same, and no declaring":            {original: true, copied: true, noDeclare: true, want: byOriginal, warned: true},
		"a restore, and a queue like the key":   {restoring: true, likeKey: yes, noDeclare: true, want: byName, warned: true},
		"a restore that can keep the key":       {restoring: true, likeKey: yes, want: byExchange},
		"a consumer may retry":                  {consumed: true, want: byExchange, warned: true},
		"a dead-letter key, and no declaring":   {deadLetterKey: true, likeKey: no, noDeclare: true, want: byKeyWithName, warned: true},
		"a dead-letter key":                     {deadLetterKey: true, likeKey: no, want: byExchange},
		"the same, and a queue like the key":    {deadLetterKey: true, likeKey: yes, want: byExchange},
		"the same, and that is unknown":         {deadLetterKey: true, want: byExchange},
		"no dead-letter key":                    {likeKey: no, want: byExchange},
		"the user may not declare":              {likeKey: no, noDeclare: true, want: byKeyWithName, warned: true},
		"nor look a queue up":                   {noDeclare: true, want: byKeyWithName, warned: true},
		"and a queue like the key gets a copy":  {likeKey: yes, noDeclare: true, want: refused},
		"but the key is only the queue's name":  {key: "dlq", likeKey: yes, noDeclare: true, want: byName},
		"the user may not use the default":      {key: "work", noDefault: true, want: byExchange},
		"the user may use no exchange whatever": {noDefault: true, noDeclare: true, want: refused},
	} {
		var needs framework.Route
		if tc.celery {
			needs.RetriedBy = "Celery"
		}

		got := chooseRoute(routeFacts{
			address: address{key: tc.key, needs: needs}, source: "dlq", target: "work",
			consumed: tc.consumed, original: func() (bool, bool) { return tc.original, tc.copied }, restoring: tc.restoring,
			deadLetterKey: func() bool { return tc.deadLetterKey }, queueLikeKey: func() answer { return tc.likeKey },
			missing: func(own bool) string {
				return map[bool]string{true: "a permission"}[(own && tc.noDeclare) || (!own && tc.noDefault)]
			},
		})
		if (got.refusal != "") != (tc.want == refused) || (got.refusal == "" && got.kind != tc.want) || (got.warning != "") != tc.warned {
			t.Errorf("%s: got %+v", name, got)
		}
		if risky := regexp.MustCompile(`loses|restored|can get it|also reaches|which could not be checked`); got.harmless != (tc.warned && !risky.MatchString(got.warning)) {
			t.Errorf("%s: harmless is %v for %q", name, got.harmless, got.warning)
		}
	}
}
