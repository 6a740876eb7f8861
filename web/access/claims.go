package access

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// namesIn returns what a user may be called in the configuration, the most readable first.
func (p *provider) namesIn(claims map[string]any) []string {
	names := textsIn(claims, p.cfg.UserClaim)
	if p.cfg.UserClaim == "email" && !p.trustsEmail(claims) {
		names = nil
	}
	return append(names, textsIn(claims, "sub")...)
}

// needsReadableName reports whether a user goes by an opaque id, such as the UUID that Keycloak has in sub.
func (p *provider) needsReadableName(claims map[string]any) bool {
	user := p.namesIn(claims)[0]
	return !strings.Contains(user, "@") && user != readableName(claims)
}

// readableName returns a short printable name for a user, or "" if the claims have none.
func readableName(claims map[string]any) string {
	const maxRunes = 64

	for _, claim := range []string{"preferred_username", "name", "email"} {
		text, _ := claims[claim].(string)
		words := strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) })
		if len(words) > 0 {
			return fmt.Sprintf("%.*s", maxRunes, strings.Join(words, " "))
		}
	}
	return ""
}

// textsIn returns a claim that is a text or a list of texts. Dots in name lead into objects, as in
// realm_access.roles, unless a claim has that whole name.
func textsIn(claims map[string]any, name string) (texts []string) {
	switch v := claims[name].(type) {
	case string:
		if v != "" {
			texts = []string{v}
		}
	case []any:
		for _, item := range v {
			if text, ok := item.(string); ok {
				texts = append(texts, text)
			}
		}
	case nil:
		outer, rest, _ := strings.Cut(name, ".")
		if inner, ok := claims[outer].(map[string]any); ok {
			return textsIn(inner, rest)
		}
	}
	return texts
}

// trustsEmail is false for an address that the user may just have typed. xms_edov is Entra ID's word for a verified one.
func (p *provider) trustsEmail(claims map[string]any) bool {
	said := func(values ...string) bool {
		return slices.Contains(values, fmt.Sprint(claims["email_verified"])) || slices.Contains(values, fmt.Sprint(claims["xms_edov"]))
	}
	if p.cfg.VerifiedEmail && !said("true", "1") {
		return false
	}
	return fmt.Sprint(claims["email_verified"]) != "false"
}

func (p *provider) inDomain(claims map[string]any) bool {
	domain, _ := claims["hd"].(string)
	return p.cfg.Domains == "" || slices.ContainsFunc(strings.Fields(p.cfg.Domains), func(d string) bool { return strings.EqualFold(d, domain) })
}

// remarksOn returns sentences on what may have kept a user from a role.
func (p *provider) remarksOn(claims map[string]any) (remarks []string) {
	if !p.inDomain(claims) {
		remarks = append(remarks, fmt.Sprintf("The account's hosted domain is %.100q, which may not sign in.", strings.Join(textsIn(claims, "hd"), " ")))
	}
	if address := textsIn(claims, "email"); p.cfg.UserClaim == "email" && len(address) > 0 && !p.trustsEmail(claims) {
		remarks = append(remarks, fmt.Sprintf("The address %.100q does not count, because the provider has not verified it.", address[0]))
	}
	groups := textsIn(claims, p.cfg.GroupsClaim)
	if len(textsIn(claims, "_claim_names."+p.cfg.GroupsClaim)) > 0 || claims["hasgroups"] != nil {
		remarks = append(remarks, "The provider has left the groups out, because there are too many (Entra ID: over 200). "+
			"Have it send only the groups that are assigned to the application, or use app roles.")
	} else if len(groups) == 0 {
		remarks = append(remarks, fmt.Sprintf("The provider has sent no claim %q.", p.cfg.GroupsClaim))
		if outer, _, _ := strings.Cut(p.cfg.GroupsClaim, "."); outer == "realm_access" || outer == "resource_access" {
			remarks = append(remarks, `Keycloak sends roles only if their mapper in the client scope "roles" has "Add to ID token" on.`)
		}
	} else if regexp.MustCompile(`^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`).MatchString(groups[0]) {
		remarks = append(remarks, "These groups are object ids, so they must be configured by id and not by name.")
	}
	return remarks
}
