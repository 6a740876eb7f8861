package address

import (
	"net/url"
	"slices"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestPlacesAreReadAsWritten(t *testing.T) {
	places := []source.Place{
		{Cluster: "rabbit@a", Hosts: "a:5672,[::1]:5672", VHost: "/", Name: "a/b %2F+&#é\xff"},
		{Cluster: "rabbit@a", Hosts: "a:5672,[::1]:5672", VHost: "/", Name: "!audit", Exchange: true},
		{Hosts: "b:5672", VHost: "!shop/eu", Name: "!audit"},
	}

	link, err := url.Parse(WithPlaces("/?q=a", places...))
	if err != nil {
		t.Fatal(err)
	}
	got, ok := ParsePlaces(link.Query())
	if !ok || !slices.Equal(got, places) || len(link.Query()[PlaceParameter]) != 2 {
		t.Errorf("%s: got %+v, want %+v in two parameters", link, got, places)
	}

	for _, broken := range []string{"", "c/h:1/v", "c/h:1/v/", "c//v/q", "c/h:1/v/%2"} {
		if got, ok := ParsePlaces(url.Values{PlaceParameter: {broken}}); ok {
			t.Errorf("%q: got %+v, want a refusal", broken, got)
		}
	}
}
