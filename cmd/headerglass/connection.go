package main

import "github.com/headerglass/headerglass/web/broker"

// connectionFlags say where the broker is, and as whom to log in.
type connectionFlags struct {
	Amqp         secret `default:"amqp://guest:guest@localhost:5672/" placeholder:"URL"      help:"Broker URL, amqp[s]://user:password@host:port/vhost, or @FILE to read it from a file. HEADERGLASS_AMQP keeps it out of the process list."`
	AmqpUser     string `                                             placeholder:"NAME"     help:"User name; overrides the one in the URL."`
	AmqpPassword secret `                                             placeholder:"PASSWORD" help:"Password, or @FILE; overrides the one in the URL."`
	CaFile       string `                                             placeholder:"PEM"      help:"CA certificates for amqps, instead of the system's."                                                                         type:"existingfile"`
	CertFile     string `                                             placeholder:"PEM"      help:"Client certificate for amqps."                                                                                                      type:"existingfile"`
	KeyFile      string `                                             placeholder:"PEM"      help:"Private key of that certificate."                                                                                                                   type:"existingfile"`
	ServerName   string `                                             placeholder:"NAME"     help:"Name to verify the broker's certificate against, instead of the URL's host."`
}

// connect puts the flags into cfg.
func (f *connectionFlags) connect(cfg *broker.Config) {
	cfg.URL = f.Amqp.value
	cfg.Username, cfg.Password = f.AmqpUser, f.AmqpPassword.value
	cfg.CAFile, cfg.CertFile, cfg.KeyFile = f.CaFile, f.CertFile, f.KeyFile
	cfg.ServerName = f.ServerName
}
