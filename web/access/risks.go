package access

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
)

// Risk is a setting that lets in more people at a known provider than it seems to.
type Risk int

// The risks that Config.Risks finds.
const (
	// RiskUnverifiedEmail is the email claim as a name at Microsoft Entra ID, which does not verify addresses.
	RiskUnverifiedEmail Risk = iota + 1
	// RiskAnyGoogleAccount is "*" at Google without OIDC.Domains.
	RiskAnyGoogleAccount
)

// Risks returns those of the configuration.
func (c Config) Risks() (risks []Risk) {
	if c.OIDC == nil {
		return nil
	}
	issuer, err := url.Parse(c.OIDC.Issuer)
	if err != nil {
		return nil
	}
	host, names := strings.ToLower(issuer.Hostname()), slices.Concat(c.Viewers, c.Operators)
	entra := strings.HasPrefix(host, "login.microsoftonline.") || strings.HasSuffix(host, ".ciamlogin.com") ||
		slices.Contains([]string{"sts.windows.net", "login.partner.microsoftonline.cn"}, host)
	if entra && cmp.Or(c.OIDC.UserClaim, "email") == "email" && !c.OIDC.VerifiedEmail {
		risks = append(risks, RiskUnverifiedEmail)
	}
	if host == "accounts.google.com" && c.OIDC.Domains == "" && slices.Contains(names, "*") {
		risks = append(risks, RiskAnyGoogleAccount)
	}
	return risks
}
