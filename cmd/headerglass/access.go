package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/web"
	"github.com/headerglass/headerglass/web/access"
)

// accessFlags say who may see the page, and through what.
type accessFlags struct {
	AuthFile       string         `placeholder:"FILE" help:"Require a login from this htpasswd file (bcrypt only: htpasswd -B). Reloaded when it changes." type:"existingfile"`
	TokenFile      string         `placeholder:"FILE" help:"Require a token from this file (one per line), sent as a Bearer token or a Basic password. Reloaded when it changes." type:"existingfile"`
	AllowAnonymous bool           `help:"Allow a --listen address other than loopback without a login. Anyone who can connect to that address can read every message. On loopback, let in the other accounts of this machine."`
	TLSCert        string         `placeholder:"PEM" help:"Serve HTTPS with this certificate chain. Reloaded when it changes." type:"existingfile" name:"tls-cert"`
	TLSKey         string         `placeholder:"PEM" help:"Private key of that certificate." type:"existingfile" name:"tls-key"`
	AllowHost      []string       `placeholder:"HOST" help:"Host name under which browsers may open the page. Include the port if the page's URL has one, as in example.com:8080. You need not list localhost or IP addresses. Repeatable."`
	TrustedProxy   []netip.Prefix `placeholder:"CIDR" help:"Network of a reverse proxy, such as 10.0.0.0/8. For requests from this network, headerglass takes the client's IP address from the header X-Forwarded-For. Limits such as --max-live-per-address then apply to each client, not to the proxy. Repeatable."`
	AuditLog       string         `placeholder:"FILE" help:"Append logins, refused requests, opened sources, downloads, exports and actions to this file as JSON lines. If the file cannot be written, headerglass refuses every redrive, move, delete and restore."`
}

// signOnFlags let people in whom a provider or a proxy knows.
type signOnFlags struct {
	OIDCIssuer        string        `name:"oidc-issuer" placeholder:"URL" help:"Sign in with this OpenID Connect provider. Register https://HOST/oidc/callback at the provider as the redirect URL. With --base-path /hg, register https://HOST/hg/oidc/callback."`
	OIDCClientID      string        `name:"oidc-client-id" placeholder:"ID" help:"Client id at the provider."`
	OIDCClientSecret  secret        `name:"oidc-client-secret" placeholder:"SECRET" help:"Client secret, or @FILE, which is read at each login. A public client has none."`
	OIDCUserClaim     string        `name:"oidc-user-claim" placeholder:"CLAIM" default:"email" help:"Claim that holds the user's name. The default is ${default}. --viewer and --operator accept the value of this claim, or the user's subject id (the claim 'sub')."`
	OIDCGroupsClaim   string        `name:"oidc-groups-claim" placeholder:"CLAIM" default:"groups" help:"Claim that lists the user's groups, in the ID token or in UserInfo. The default is ${default}. Keycloak sends this claim only if you add a mapper."`
	OIDCScope         []string      `name:"oidc-scope" placeholder:"SCOPE" help:"Scope to ask for instead of the default scopes, which are email and profile, plus groups if the provider offers it. The scope openid is always included. Repeatable."`
	OIDCDomain        []string      `name:"oidc-domain" placeholder:"DOMAIN" help:"Let in only accounts of this Google Workspace domain. headerglass checks Google's 'hd' claim, not the email address. Repeatable."`
	OIDCVerifiedEmail bool          `name:"oidc-verified-email" help:"Identify a user by email address only if the provider has verified that address. The claim email_verified or xms_edov must be true."`
	OIDCSession       time.Duration `name:"oidc-session" default:"8h" help:"How long a sign-on lasts (${default})."`
	UserHeader        string        `placeholder:"HEADER" help:"HTTP header in which a trusted proxy sends the user's name, such as X-Forwarded-Email. Needs --trusted-proxy."`
	GroupsHeader      string        `placeholder:"HEADER" help:"HTTP header in which a trusted proxy sends the user's groups, separated by commas. Needs --user-header."`
	Viewer            []string      `placeholder:"NAME" help:"User or group that may read messages after single sign-on. A plain NAME matches both a user and a group. To match only one of the two, write user:NAME or group:NAME. Repeatable."`
	Operator          []string      `placeholder:"NAME" help:"User or group that may read messages and, with --allow-actions, redrive, move, delete and restore them. With --allow-send, they may send copies. You can also name a user from --auth-file here. Repeatable."`
}

// login reports whether the page asks who is there.
func (f *explorerFlags) login() bool {
	return f.AuthFile != "" || f.TokenFile != "" || f.signsOn()
}

func (f *signOnFlags) signsOn() bool { return f.OIDCIssuer != "" || f.UserHeader != "" }

func (f *explorerFlags) checkSignOn() error {
	switch {
	case f.OIDCIssuer == "" && (f.OIDCClientID != "" || f.OIDCClientSecret.value != ""):
		return usageError{"--oidc-client-id and --oidc-client-secret need --oidc-issuer"}
	case f.OIDCIssuer == "" && (len(f.OIDCScope)+len(f.OIDCDomain) > 0 || f.OIDCVerifiedEmail):
		return usageError{"--oidc-scope, --oidc-domain and --oidc-verified-email need --oidc-issuer"}
	case len(f.OIDCDomain) > 0 && strings.TrimSpace(strings.Join(f.OIDCDomain, "")) == "":
		return usageError{"--oidc-domain must name a domain"}
	case f.OIDCIssuer != "" && f.OIDCClientID == "":
		return usageError{"--oidc-issuer needs --oidc-client-id"}
	case f.OIDCIssuer != "" && !isConfidential(f.OIDCIssuer):
		return usageError{"--oidc-issuer must be an https URL, or an http URL on loopback"}
	case f.OIDCSession < time.Second:
		return usageError{"--oidc-session must be at least 1s"}
	case f.UserHeader != "" && len(f.TrustedProxy) == 0:
		return usageError{"--user-header needs --trusted-proxy: anybody else could send that header"}
	case f.GroupsHeader != "" && f.UserHeader == "":
		return usageError{"--groups-header needs --user-header"}
	case f.signsOn() && len(f.Viewer)+len(f.Operator) == 0:
		return usageError{"name who may come in with --viewer or --operator: being known to the provider or proxy is not enough"}
	case len(f.Viewer) > 0 && !f.signsOn():
		return usageError{"--viewer needs --oidc-issuer or --user-header; everybody in --auth-file and --token-file is a viewer"}
	case len(f.Operator) > 0 && f.AuthFile == "" && !f.signsOn():
		return usageError{"--operator needs --auth-file, --oidc-issuer or --user-header"}
	}
	return nil
}

// isConfidential reports whether a secret that is sent to a URL stays one.
func isConfidential(address string) bool {
	u, err := url.Parse(address)
	return err == nil && u.Host != "" && u.User == nil && (u.Scheme == "https" || (u.Scheme == "http" && isLoopback(u.Hostname())))
}

// protect gives the page its logins and its audit log. It returns how connections are encrypted, nil for not at all.
func (f *explorerFlags) protect(ctx context.Context, page *web.Config, log *slog.Logger) (tlsConfig *tls.Config, err error) {
	if f.TLSCert != "" {
		if tlsConfig, err = access.TLSConfig(f.TLSCert, f.TLSKey, log, nil); err != nil {
			return nil, fmt.Errorf("--tls-cert and --tls-key: %w", err)
		}
	}
	if f.AuditLog != "" {
		if page.Audit, err = access.OpenAudit(f.AuditLog, log); err != nil {
			return nil, fmt.Errorf("--audit-log: %w", err)
		}
	}
	if f.login() {
		if page.Guard, err = access.New(f.guardConfig(log)); err != nil {
			return nil, fmt.Errorf("--auth-file and --token-file: %w", err)
		}
		f.warnOfSignOn(log)
		page.Guard.CheckProvider(ctx)
	}
	if host, _, _ := net.SplitHostPort(f.Listen); tlsConfig == nil && !isLoopback(host) {
		log.Warn("messages and passwords are sent unencrypted; use --tls-cert and --tls-key for HTTPS")
	}
	return tlsConfig, nil
}

// accountRemedy is for an account that localAccounts leaves out. Whoever runs the unit has no command line to add to.
const accountRemedy = "to admit people, start it with logins (--auth-file, --token-file or --oidc-issuer). " +
	"A proxy needs --trusted-proxy and --allow-host; without logins, either admits every local account, as --allow-anonymous does. " +
	"For the systemd unit, the lines in /etc/headerglass/headerglass.conf are HEADERGLASS_AUTH_FILE=/etc/headerglass/users for people, " +
	"and also HEADERGLASS_TRUSTED_PROXY=127.0.0.1/32 and HEADERGLASS_ALLOW_HOST=explorer.example.com for a proxy"

// localAccounts returns the accounts that the page answers, or nil for all. Loopback keeps out other machines, but not
// the other users of this one. A proxy runs under an account of its own, and its flags say that the page is for others.
func (f *explorerFlags) localAccounts(env environment) []int {
	if f.login() || f.AllowAnonymous || len(f.TrustedProxy)+len(f.AllowHost) > 0 {
		return nil
	}

	const root = 0
	accounts := []int{root, os.Geteuid()}
	if caller, err := strconv.Atoi(env.get("SUDO_UID")); err == nil {
		accounts = append(accounts, caller)
	}
	return accounts
}

// warnOfSignOn names the settings that do not do what they seem to.
func (f *explorerFlags) warnOfSignOn(log *slog.Logger) {
	for _, risk := range f.guardConfig(log).Risks() {
		log.Warn(map[access.Risk]string{
			access.RiskUnverifiedEmail: "Entra ID does not verify the email claim, so a user may be able to take another's name; " +
				"use --oidc-user-claim oid, or --oidc-verified-email with the optional claim xms_edov",
			access.RiskAnyGoogleAccount: "'*' lets in every Google account that the client accepts; add --oidc-domain with your Workspace domain",
		}[risk])
	}
	if f.AuthFile != "" && slices.Contains(f.Operator, "*") {
		log.Warn("--operator '*' does not include the users of --auth-file; name those that may take actions")
	}
}

func (f *explorerFlags) guardConfig(log *slog.Logger) access.Config {
	cfg := access.Config{
		UserFile: f.AuthFile, TokenFile: f.TokenFile, UserHeader: f.UserHeader, GroupsHeader: f.GroupsHeader,
		Viewers: f.Viewer, Operators: f.Operator, Logger: log,
	}
	if f.OIDCIssuer != "" {
		cfg.OIDC = &access.OIDC{
			Issuer: f.OIDCIssuer, ClientID: f.OIDCClientID, ClientSecret: f.OIDCClientSecret.current,
			UserClaim: f.OIDCUserClaim, GroupsClaim: f.OIDCGroupsClaim, Session: f.OIDCSession,
			Scopes: strings.Join(f.OIDCScope, " "), Domains: strings.Join(f.OIDCDomain, " "), VerifiedEmail: f.OIDCVerifiedEmail,
		}
	}
	return cfg
}
