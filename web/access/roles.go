package access

import (
	"slices"
	"strings"
)

// Role is what a login may do, and what a route asks for. The zero Role may do nothing, and a route that has it
// is closed.
type Role uint8

// Each role may do what those before it may.
const (
	Anyone   Role = iota + 1 // without a login
	Viewer                   // reads messages
	Operator                 // also changes queues
)

// Allows reports whether r is enough for a route that asks for needed.
func (r Role) Allows(needed Role) bool { return needed != 0 && r >= needed }

func (r Role) String() string { return [...]string{"nobody", "anyone", "viewer", "operator"}[r] }

// The ways to log in.
const (
	ByPassword = "password"
	ByToken    = "token"
	ByProxy    = "proxy"
	ByProvider = "oidc"
)

// Login is who has sent a request.
type Login struct {
	ID   Identity
	User string
	Role Role
	By   string
	// UserName is a readable name, if User is an opaque id. Users may be able to choose it, so it decides nothing.
	UserName string
}

// roleOf returns the role that the configuration gives somebody with these names and groups; 0 for none. "*" stands
// only for those whom a provider or a proxy vouches for.
func (g *Guard) roleOf(names, groups []string, vouchedFor bool) Role {
	matches := func(entry string) bool {
		if group, ok := strings.CutPrefix(entry, "group:"); ok {
			return slices.Contains(groups, group)
		}
		user, onlyUser := strings.CutPrefix(entry, "user:")
		sameUser := func(name string) bool { return name != "" && (name == user || sameAddress(name, user)) }
		return (entry == "*" && vouchedFor) || slices.ContainsFunc(names, sameUser) || (!onlyUser && entry != "" && slices.Contains(groups, entry))
	}
	switch {
	case slices.ContainsFunc(g.cfg.Operators, matches):
		return Operator
	case slices.ContainsFunc(g.cfg.Viewers, matches):
		return Viewer
	}
	return 0
}

// sameAddress compares e-mail addresses in any case. Equal lengths rule out the Kelvin sign for a K.
func sameAddress(a, b string) bool {
	return strings.Contains(a, "@") && len(a) == len(b) && strings.EqualFold(a, b)
}
