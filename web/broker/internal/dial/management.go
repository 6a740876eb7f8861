package dial

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"github.com/headerglass/headerglass/fieldtable/spelled"
)

const maxRedirects = 10

// ManagementClient returns the client for the management API.
func (d *Dialer) ManagementClient() *http.Client {
	return &http.Client{
		Timeout:       d.dialTimeout,
		Transport:     &managementTransport{dialer: d, pools: map[string]connectionPool{}},
		CheckRedirect: d.checkRedirect,
	}
}

func (d *Dialer) checkRedirect(next *http.Request, via []*http.Request) error {
	if err := RefuseDowngrade(next, via); err != nil {
		return err
	}

	if first := via[0].URL; d.isGuessed(first) && origin(next.URL) != origin(first) {
		problem := fmt.Sprintf("it redirects to %s, where a guess is not followed", d.Mask(origin(next.URL)))
		return redirectError(withRemedy(problem, d.cfg.Remedies.NameAPI))
	}
	return nil
}

// RefuseDowngrade is the CheckRedirect of a client that sends a secret. By itself net/http repeats the
// Authorization header for any port and scheme of the same host.
func RefuseDowngrade(next *http.Request, via []*http.Request) error {
	switch {
	case via[len(via)-1].URL.Scheme == "https" && next.URL.Scheme != "https":
		return redirectError("it redirects from https to http, which would send the login in plain text")
	case len(via) >= maxRedirects:
		return redirectError("it redirects too often")
	}
	return nil
}

// redirectError is why a redirect was not followed.
type redirectError string

func (e redirectError) Error() string { return string(e) }

// ExplainRequest says why a request to the management API got no response, without secrets.
func (d *Dialer) ExplainRequest(api *url.URL, err error) string {
	if refused, ok := errors.AsType[redirectError](err); ok {
		return refused.Error()
	}
	if IsCertificateError(err) {
		_, sentence := tlsSentence(api.Host, api.Hostname(), err)
		return withRemedy(sentence, d.tlsRemedy(err))
	}

	cause := d.Mask(Innermost(err).Error())
	if d.hasProxy(api) && !d.isGuessed(api) {
		cause += ", through the proxy that the environment names; NO_PROXY exempts a host"
	}
	return cause
}

// Warn logs a problem that does not make a request fail.
func (d *Dialer) Warn(problem string) {
	if d.cfg.Logger != nil {
		d.cfg.Logger.Warn(problem)
	}
}

// managementLogin is the login in the management URL, or nil.
func managementLogin(cfg Config) *url.Userinfo {
	u, err := url.Parse(spelled.URL(cfg.ManagementURL))
	if err != nil {
		return nil
	}
	return u.User
}

// Authorize adds the current login to a request to the management API, and returns whose it is.
// own is the login that the API's URL had at the start; nil: the AMQP login is used.
func (d *Dialer) Authorize(r *http.Request, own *url.Userinfo) (Identity, error) {
	as, err := d.credentials(r.Context())
	if err != nil {
		return Identity{}, errors.New(d.Mask(err.Error()))
	}
	if err := d.checkGuess(r.URL, as); err != nil {
		return Identity{}, err
	}

	switch {
	case own != nil:
		own = cmp.Or(as.management, own)
		as = credentials{username: own.Username()}
		as.password, _ = own.Password()
	case !as.renew.IsZero():
		r.Header.Set("Authorization", "Bearer "+as.password)
		return d.identity(as), nil
	}
	r.SetBasicAuth(as.username, as.password)
	if own == nil && d.lacksPassword(as) {
		return Identity{
			Name: "the request", Substitute: true,
			Fault: "it takes no login by client certificate, so its URL needs a user name and password",
		}, nil
	}
	return d.identity(as), nil
}

// LoginChanged reads the credentials again, and reports whether they differ from those that d has read last.
func (d *Dialer) LoginChanged(ctx context.Context) bool {
	before := d.latest.Load()
	now, err := d.credentials(ctx)
	return err == nil && (before == nil || now.username != before.username || now.password != before.password)
}
