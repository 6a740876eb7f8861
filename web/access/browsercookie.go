package access

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"time"
)

// The browser cookie shows that its holder has once known a user's password. It admits nobody. It only moves the
// holder's attempts to a budget apart from the address, which a guesser may share. OWASP calls it a device cookie.
const (
	browserCookieName = "headerglass_browser"
	browserCookieTime = 365 * 24 * time.Hour
)

// signName returns the value of a user's cookie. The key is the bcrypt hash, so that the cookie outlasts a restart and
// ends with the password. The hash's random salt keeps the holder from testing passwords against the cookie.
func signName(name string, hash []byte) string {
	mac := hmac.New(sha256.New, hash)
	mac.Write([]byte(browserCookieName + " " + name))
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil))
}

// hasBrowserCookie reports whether r has the cookie of a user, who may be nil.
func hasBrowserCookie(r *http.Request, u *user) bool {
	for _, cookie := range r.CookiesNamed(browserCookieName) {
		if u != nil && hmac.Equal([]byte(cookie.Value), []byte(u.cookie)) {
			return true
		}
	}
	return false
}

// RememberBrowser gives a browser that has logged in with a password its own budget of failed logins. base is the
// path that the server is under.
func (g *Guard) RememberBrowser(w http.ResponseWriter, r *http.Request, login Login, base string) {
	u := g.creds.get().users[login.User]
	if u == nil || u.id != login.ID || hasBrowserCookie(r, u) {
		return
	}

	http.SetCookie(w, &http.Cookie{ // #nosec G124 -- a Secure cookie would not come back over plain HTTP
		Name:     browserCookieName,
		Value:    u.cookie,
		Path:     base + "/",
		MaxAge:   int(browserCookieTime / time.Second),
		Secure:   isHTTPS(r),
		HttpOnly: true,
		SameSite: http.SameSiteLaxMode, // a link from a chat must work while somebody guesses
	})
}
