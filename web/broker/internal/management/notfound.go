package management

import (
	"encoding/json"
	"fmt"
	"net/http"
)

// NotListedError is the broker's own 404: what was asked for does not exist.
type NotListedError string

func (e NotListedError) Error() string { return string(e) }

// StrayNotFoundError is a 404 that proves nothing, such as that of an ingress that has lost its route. It may also
// be the broker's 404 behind a proxy's error page, so only AMQP can tell whether a queue exists.
type StrayNotFoundError string

func (e StrayNotFoundError) Error() string { return string(e) }

// errorBody is how RabbitMQ and LavinMQ explain a status. A proxy's page has neither field, or only one.
type errorBody struct{ Error, Reason string }

func (r response) errorBody() (body errorBody) {
	_ = json.Unmarshal(r.body, &body) // it stays empty
	return body
}

// strayNotFound goes by the body, since proxies replace the Server header of the responses that they pass on.
func (r response) strayNotFound() bool {
	if r.status != http.StatusNotFound {
		return false
	}

	switch body := r.errorBody(); body.Error {
	case "Object Not Found", "not_found":
		return body.Reason == ""
	case "Not Found": // RabbitMQ takes this text from Erlang/OTP, and many frameworks use it too
		return body.Reason != "Not Found"
	}
	return true
}

// hidesVHost reports whether a 404 is how RabbitMQ refuses access to a virtual host, from 4.2.9 and 4.3.3 on. For a
// missing queue or virtual host it has another error.
func (r response) hidesVHost() bool {
	return r.status == http.StatusNotFound && r.errorBody() == errorBody{Error: "not_found", Reason: "Not Found"}
}

func (m *Client) explainNotFound(resp response, missing string) error {
	switch {
	case resp.hidesVHost():
		return m.explainRefusal(resp)
	case resp.strayNotFound():
		return StrayNotFoundError(fmt.Sprintf("a proxy or another server answers at %s in place of the management API (404 Not Found)", m.base.Host))
	}
	return NotListedError(fmt.Sprintf("the management API at %s does not know %s", m.base.Host, missing))
}
