package management

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
)

// refusedError is the response 401 or 403, or the 404 that hides a virtual host.
type refusedError string

func (e refusedError) Error() string { return string(e) }

// IsRefusal reports whether the API has refused a request, or has said that it lacks what was asked for. Releases
// differ in which of the two they do for a virtual host that is closed to the user.
func IsRefusal(err error) bool {
	_, refused := errors.AsType[refusedError](err)
	_, missing := errors.AsType[NotListedError](err)
	return refused || missing
}

// cause is why a request was refused. RabbitMQ answers 401 for most of them, and only its reason tells them apart.
type cause int

const (
	notRefused cause = iota
	badLogin
	notLocal
	lacksManagementTag
	lacksVHost
	lacksHigherTag // for this path
	unexplained
)

func (r response) cause() cause {
	if r.hidesVHost() {
		return lacksVHost
	}
	if r.status != http.StatusUnauthorized && r.status != http.StatusForbidden {
		return notRefused
	}

	switch reason := r.reason(); {
	case reason == "login failed", reason == "not_authorized": // RabbitMQ 3 and 4
		return badLogin
	case strings.Contains(reason, "virtual host"), strings.Contains(reason, "vhost"):
		return lacksVHost
	case strings.Contains(reason, "localhost"):
		return notLocal
	case strings.Contains(reason, "management user"):
		return lacksManagementTag
	case strings.Contains(reason, "monitor"), strings.Contains(reason, "administrator"):
		return lacksHigherTag
	}
	return unexplained
}

func (r response) reason() string { return strings.ToLower(r.errorBody().Reason) }

func (m *Client) explainRefusal(resp response) error {
	forbidden := resp.status == http.StatusForbidden

	why := resp.who.Fault
	switch cause := resp.cause(); {
	case resp.who.Substitute:
	case cause == lacksVHost:
		why = fmt.Sprintf("vhost %q does not exist, or the user has no access to it", m.Dialer.VHost())
	case cause == notLocal:
		why = "it may log in only from the broker's own host"
	case forbidden && resp.reason() == "":
		why = "it needs the tag management, or a proxy forbids the request"
	case cause == lacksManagementTag, forbidden:
		why = "it needs the tag management"
	case cause == lacksHigherTag:
		why = "it needs the tag monitoring or administrator for this"
	}
	return refusedError(fmt.Sprintf("the management API at %s refused %s: %s", m.base.Host, resp.who.Name, why))
}
