package params

import (
	"net/http"
	"net/url"
	"time"

	"github.com/headerglass/headerglass/views/address"
)

// zoneCookie names the browser's time zone while the user has chosen local time. static/prefs.js sets it.
const zoneCookie = "headerglass-zone"

// LocalZone returns the zone in which a browser wants all times written, or nil.
func LocalZone(r *http.Request) *time.Location {
	cookie, err := r.Cookie(zoneCookie)
	if err != nil || cookie.Value == "" {
		return nil
	}

	state, invalid := address.Parse(url.Values{"tz": {cookie.Value}})
	if len(invalid) > 0 {
		return nil
	}

	return state.Location()
}
