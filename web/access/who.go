package access

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
)

// NotNamedError refuses somebody whom a provider or a proxy knows, but who has no role.
type NotNamedError struct {
	User string
	// Seen says in sentences what the provider or the proxy has told of the user.
	Seen string
	// UserName is a readable name, if User is an opaque id.
	UserName string
}

func (e *NotNamedError) Error() string { return fmt.Sprintf("access: %q has no role", e.User) }

// notNamed logs a refusal, unless it is the same as the last: a proxy's user is refused on every request.
func (g *Guard) notNamed(names, groups []string, remarks ...string) *NotNamedError {
	const mostGroups = 20
	seen := fmt.Sprintf("Names seen: %.100q. Groups seen: none.", names)
	if len(groups) > 0 {
		seen = fmt.Sprintf("Names seen: %.100q. Groups seen: %.100q", names, groups[:min(len(groups), mostGroups)])
		if len(groups) > mostGroups {
			seen += fmt.Sprintf(" and %d more", len(groups)-mostGroups)
		}
		seen += "."
	}
	seen = strings.Join(append([]string{seen}, remarks...), " ")
	if last := g.lastRefusal.Swap(&seen); last == nil || *last != seen {
		g.logger.Warn("a user has no role. " + seen)
	}
	return &NotNamedError{User: names[0], Seen: seen}
}

// Who finds out who sent r. proxied says that it came straight from a trusted proxy. Its errors are those of
// Login, and a *NotNamedError.
func (g *Guard) Who(r *http.Request, proxied bool) (Login, error) {
	if users := r.Header.Values(g.cfg.UserHeader); g.cfg.UserHeader != "" && proxied && len(users) > 0 {
		return g.fromProxy(r, users)
	}
	if login, ok := g.session(r); ok {
		return login, nil
	}
	id, err := g.Login(r)
	if err != nil {
		return Login{}, err
	}
	return g.Of(id), nil
}

func (g *Guard) fromProxy(r *http.Request, users []string) (Login, error) {
	// With two, the proxy has added its header to one that the client made up.
	if len(users) > 1 || users[0] == "" || len(r.Header.Values(g.cfg.GroupsHeader)) > 1 {
		return Login{}, ErrLogin
	}
	groups := strings.Split(r.Header.Get(g.cfg.GroupsHeader), ",")
	for i := range groups {
		groups[i] = strings.TrimSpace(groups[i])
	}
	login := Login{User: users[0], Role: g.roleOf(users, groups, true), By: ByProxy}
	if login.Role == 0 {
		return Login{}, g.notNamed(users, slices.DeleteFunc(groups, func(name string) bool { return name == "" }))
	}
	return login, nil
}

// Of returns the login of a password or a token. Whoever has one is a viewer at least.
func (g *Guard) Of(id Identity) Login {
	if user := g.User(id); user != "" {
		return Login{ID: id, User: user, Role: max(g.roleOf([]string{user}, nil, false), Viewer), By: ByPassword}
	}
	// A token has no name, so its place in the file stands for it.
	return Login{ID: id, User: fmt.Sprint("token ", slices.Index(g.creds.get().tokens, digest(id))+1), Role: Viewer, By: ByToken}
}

// Still reports whether a login holds now. It is quick. That of a proxy holds for as long as its connection.
func (g *Guard) Still(login Login) bool {
	switch login.By {
	case ByProxy:
		return true
	case ByProvider:
		_, ok := g.sessions.get(login.ID, g.now())
		return ok
	}
	return g.Knows(login.ID)
}
