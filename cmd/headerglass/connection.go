package main

import (
	"cmp"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/web/broker"
)

// connectionFlags say where the broker is, and as whom to log in.
type connectionFlags struct {
	Amqp         secret `default:"amqp://guest:guest@localhost:5672/" placeholder:"URL"      help:"Broker URL, amqp[s]://user:password@host:port/vhost, or @FILE to read it from a file. To keep the URL out of the process list, set it in the environment variable HEADERGLASS_AMQP."`
	AmqpUser     string `                                             placeholder:"NAME"     help:"User name; overrides the one in the URL."`
	AmqpPassword secret `                                             placeholder:"PASSWORD" help:"Password, or @FILE; overrides the one in the URL."`
	CaFile       string `                                             placeholder:"PEM"      help:"CA certificates to trust. For amqps, they replace the system's certificates. For an https URL in --management, they are added to the system's certificates."                                                                         type:"existingfile"`
	CertFile     string `                                             placeholder:"PEM"      help:"Client certificate for amqps, and for an https URL in --management."                                                                                                      type:"existingfile"`
	KeyFile      string `                                             placeholder:"PEM"      help:"Private key of --cert-file."                                                                                                                   type:"existingfile"`
	ServerName   string `                                             placeholder:"NAME"     help:"Name to verify the broker's certificate against, instead of the URL's host."`

	OAuthTokenURL     string   `name:"oauth-token-url" placeholder:"URL" help:"Log in to the broker and its management API with OAuth 2 tokens from this endpoint. headerglass renews the tokens."`
	OAuthClientID     string   `name:"oauth-client-id" placeholder:"ID" help:"Client id for --oauth-token-url."`
	OAuthClientSecret secret   `name:"oauth-client-secret" placeholder:"SECRET" help:"Client secret for --oauth-token-url, or @FILE."`
	OAuthScope        []string `name:"oauth-scope" placeholder:"SCOPE" sep:"none" help:"Scope to ask for, such as rabbitmq.read:*/*/*. Repeatable."`
	OAuthAudience     string   `name:"oauth-audience" placeholder:"NAME" help:"Audience to ask for in the token request. Auth0 requires this flag, set to the API identifier that the broker has in Auth0."`

	tokens *broker.Tokens // shared by all connections
	vhost  string         // of an action's --vhost
}

// connect puts the flags into cfg. The files of its secrets, and that of management, are read at each dial.
func (f *connectionFlags) connect(cfg *broker.Config, management secret) {
	if f.tokens == nil && (f.OAuthTokenURL != "" || f.OAuthClientID != "" || f.OAuthClientSecret.value != "") {
		f.tokens = &broker.Tokens{
			URL: spelled.URL(f.OAuthTokenURL), ClientID: f.OAuthClientID, ClientSecret: f.OAuthClientSecret.current, Scopes: f.OAuthScope,
			Audience: f.OAuthAudience,
		}
	}
	address, password := f.Amqp, f.AmqpPassword
	if cfg.Tokens = f.tokens; address.file != "" || password.file != "" || management.file != "" {
		cfg.Reread = func(cfg *broker.Config) error {
			var errs [3]error
			cfg.URL, errs[0] = address.current()
			cfg.Password, errs[1] = password.current()
			if strings.Contains(management.value, "@") { // only its login is read again
				cfg.ManagementURL, errs[2] = management.current()
			}
			return cmp.Or(errs[:]...)
		}
	}
	cfg.URL = f.Amqp.value
	cfg.VHost = cmp.Or(f.vhost, cfg.VHost)
	cfg.Username, cfg.Password = f.AmqpUser, f.AmqpPassword.value
	cfg.CAFile, cfg.CertFile, cfg.KeyFile = f.CaFile, f.CertFile, f.KeyFile
	cfg.ServerName = f.ServerName
	cfg.Remedies = cmp.Or(cfg.Remedies, brokerRemedies())
}
