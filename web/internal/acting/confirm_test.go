package acting

import (
	"errors"
	"net/url"
	"testing"

	"github.com/headerglass/headerglass/web/action"
)

func TestAConfirmationMustAgreeWithItsPlan(t *testing.T) {
	asked := url.Values{"limit": {"9"}, "trial": {"5"}, "set": {"a=1", "b:int32"}}
	job := action.Job{Verb: action.Redrive, Asked: asked}

	for fields, want := range map[string]error{
		"":                              nil,
		"tried=0&to=&limit=9&rate=":     nil,
		"trial=5&trial=&trial_wait=":    nil,
		"set=a%3D1%0D%0Ab:int32&unset=": nil,
		"to=hold":                       errEdited,
		"limit=":                        errEdited,
		"rate=1":                        errEdited,
		"rate=fast":                     errEdited,
		"trial=":                        errEdited,
		"trial_wait=1s":                 errEdited,
		"set=a%3D2%0D%0Ab:int32":        errEdited,
		"unset=c":                       errEdited,
		"tried=5":                       errTrialEnded,
	} {
		form, err := url.ParseQuery(fields + "&tried=0")
		if err != nil {
			t.Fatal(err)
		}
		if got := checkConfirmation(&job, form); !errors.Is(got, want) {
			t.Errorf("%q: got %v, want %v", fields, got, want)
		}
	}

	if err := checkConfirmation(&job, url.Values{"trial": {"0"}}); err != nil {
		t.Errorf("a program's confirmation: got %v, want no refusal", err)
	}
}

func TestACountCanBeTypedAsItIsShown(t *testing.T) {
	for text, want := range map[string]int{"2500": 2500, " 2,500 ": 2500, "2,5": 0, "two": 0, "": 0} {
		if got := typedCount(text); got != want {
			t.Errorf("%q: got %d, want %d", text, got, want)
		}
	}
}
