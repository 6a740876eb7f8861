package dial

import (
	"fmt"
	"net/url"
	"slices"
	"time"
)

// Identity is what a login was made with, for the sentence that explains its refusal.
type Identity struct {
	// Name is a noun phrase, such as: user "ann".
	Name string
	// Fault says what is probably wrong if the login itself is refused.
	Fault string
	// Substitute is set if the user has given no such login. Fault then explains any refusal.
	Substitute bool
}

const wrongPassword = "wrong user name or password"

func userIdentity(name string) Identity {
	return Identity{Name: fmt.Sprintf("user %q", name), Fault: wrongPassword}
}

// omittedOfLogin returns the part of the login that nobody has given, or "".
func omittedOfLogin(inURL *url.Userinfo, cfg Config) string {
	_, hasPassword := inURL.Password()
	hasPassword = hasPassword || cfg.Password != ""
	hasUser := inURL != nil || cfg.Username != ""
	_, isToken := claimsOf(cfg.Password) // it names its user

	switch {
	case cfg.Tokens != nil, isToken, hasUser && hasPassword:
		return ""
	case hasUser:
		return "password"
	case hasPassword:
		return "user name"
	}
	return "login"
}

// omission is the Fault of a login of which a part is omitted.
func (c credentials) omission() string {
	return fmt.Sprintf("the URL has no %s; write it as in amqp://USER:PASSWORD@HOST", c.omitted)
}

// identity tells a token from a password. A token may also be given as the password.
func (d *Dialer) identity(as credentials) Identity {
	token, isToken := claimsOf(as.password)
	id := Identity{Name: "the OAuth 2 token", Fault: "check its issuer, audience and expiry"}
	switch {
	case !as.renew.IsZero():
		id.Name += fmt.Sprintf(" of client %q", d.cfg.Tokens.ClientID)
	case !isToken && as.omitted != "":
		id = userIdentity(as.username)
		id.Fault = as.omission()
		return id
	case !isToken:
		return userIdentity(as.username)
	}

	if token.expired() {
		id.Fault = "it expired at " + token.expiry().Format(time.RFC3339)
	}
	return id
}

// lacksPassword reports whether a client certificate is the only login that was given. The library then supplies guest.
func (d *Dialer) lacksPassword(as credentials) bool {
	return slices.Contains(d.mechanisms, saslExternal) && d.secure && (as.password == "" || as.isDefault())
}

func (c credentials) isDefault() bool { return c.username == "guest" && c.password == "guest" }

func (d *Dialer) current() credentials {
	if c := d.latest.Load(); c != nil {
		return *c
	}
	return credentials{username: d.username, password: d.password, omitted: d.omitted}
}

// who names the broker's user. The broker takes it from a certificate or a token, whatever the URL says.
func (d *Dialer) who() string {
	if d.byCertificate.Load() {
		return "the user of the client certificate"
	}
	if _, isToken := claimsOf(d.current().password); isToken && d.cfg.Tokens == nil {
		return "the user of the OAuth 2 token"
	}
	if d.current().omitted == "login" && !d.nameless() {
		return userIdentity(d.User()).Name + " (the URL has no login)"
	}
	return userIdentity(d.User()).Name
}

func (d *Dialer) refusedLogin() string {
	id := d.identity(d.current())
	switch {
	case d.byCertificate.Load() && d.secure:
		return "the broker refused the login by client certificate: it needs a user with the name that it takes from the certificate"
	case d.byCertificate.Load(), d.nameless():
		return "the broker refused the login"
	case id.Fault == wrongPassword:
		id.Name = "the login of " + id.Name
	}
	return fmt.Sprintf("the broker refused %s: %s", id.Name, id.Fault)
}
