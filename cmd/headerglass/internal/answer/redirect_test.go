package answer

import (
	"net/http"
	"net/url"
	"testing"
)

func TestOnlyARedirectFromHTTPSToHTTPIsRefused(t *testing.T) {
	request := func(scheme string) *http.Request { return &http.Request{URL: &url.URL{Scheme: scheme}} }

	for schemes, want := range map[[2]string]bool{{"https", "http"}: true, {"http", "https"}: false, {"http", "http"}: false} {
		if err := refuseDowngrade(request(schemes[1]), []*http.Request{request(schemes[0])}); (err != nil) != want {
			t.Errorf("%v: got %v, want a refusal: %t", schemes, err, want)
		}
	}
}
