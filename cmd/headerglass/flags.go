package main

import (
	"log/slog"
	"net/netip"
	"time"
)

// explorerFlags are what serve, demo and replay have in common: keeping messages and showing them.
// --help shows each group under its title.
type explorerFlags struct {
	pageFlags   `group:"The page:"`
	keepFlags   `group:"What is kept:"`
	accessFlags `group:"Who may see it:"`
	watchFlags  `group:"Views and watches:"`
	limitFlags  `group:"Limits:"`
	logFlags    `group:"The log:"`
}

// pageFlags say where the page is, and how it reads headers.
type pageFlags struct {
	Listen   string   `default:"127.0.0.1:8080" placeholder:"HOST:PORT" help:"Where the explorer listens (${default})."`
	BasePath string   `placeholder:"/PATH" help:"The path that a proxy serves the explorer under."`
	Dialect  string   `default:"${dialect}" help:"How to read the tags, unless a page asks for another; auto: as qpid-java at Qpid Broker-J, else lenient (${enum})." enum:"auto,${dialects}"`
	Contract []string `placeholder:"FILE" help:"Hold headers against the JSON Schemas of an AsyncAPI document (2 or 3, YAML or JSON), or one schema: marks what violates() it. May be repeated." type:"existingfile"`
	TraceUrl string   `placeholder:"URL" help:"A link for trace ids, with {trace} and optionally {span} in it, such as https://traces.example/trace/{trace}."`
}

// keepFlags say what is kept of a message, and how much of all.
type keepFlags struct {
	Memory    byteSize  `default:"${memory}" placeholder:"SIZE" help:"How many bytes of messages to keep; the oldest go first (${default})."`
	BodyLimit byteSize  `default:"${body_limit}" placeholder:"SIZE" help:"How much of each body to keep in memory (${default}). A history keeps whole bodies, unless --redact has $$body."`
	Redact    redaction `placeholder:"PATTERNS" help:"Store messages without the values of these headers, at every level, $$properties and $$body: comma-separated, * and ? stand for characters. For example authorization,x-api-*,$$user_id; a header of that name is \\$$user_id. Repeats, the environment and the config file add up."`
	Lake      string    `placeholder:"DIR" help:"Also write every message into Parquet files below this folder, source=NAME/date=DATE/hour=HOUR, for DuckDB, Spark and others: one file for at most 5 minutes or 128 MiB. It promises nothing: what drain has acknowledged only --history keeps. One explorer for each source."`
}

// accessFlags say who may see the page, and through what.
type accessFlags struct {
	AuthFile       string         `placeholder:"FILE" help:"Ask for a login: lines of user:hash as htpasswd -B writes them (bcrypt only); read again when it changes." type:"existingfile"`
	TokenFile      string         `placeholder:"FILE" help:"Ask for a login: one token a line, sent as Authorization: Bearer or as the password of HTTP Basic; read again when it changes." type:"existingfile"`
	AllowAnonymous bool           `help:"Let anyone who reaches a --listen address that is not loopback read every message."`
	TLSCert        string         `placeholder:"PEM" help:"Serve HTTPS with this certificate chain; read again when it changes." type:"existingfile" name:"tls-cert"`
	TLSKey         string         `placeholder:"PEM" help:"Its private key." type:"existingfile" name:"tls-key"`
	AllowHost      []string       `placeholder:"HOST" help:"A host name that browsers may use for the explorer, with its port unless the usual one; localhost and IP addresses always work."`
	TrustedProxy   []netip.Prefix `placeholder:"CIDR" help:"A proxy's network, such as 10.0.0.0/8: what it says in X-Forwarded-For is who limits count for. May be repeated."`
}

// limitFlags say how much may be asked of the explorer.
type limitFlags struct {
	MaxLive        int           `default:"${max_live}" help:"How many live feeds may be open (${default})."`
	MaxLivePerAddr int           `default:"${max_live_per_address}" help:"How many of them for one address; behind a proxy every browser has the proxy's (${default})." name:"max-live-per-address"`
	MaxQueries     int           `default:"${max_queries}" help:"How many listings run at once (${default})."`
	QueryBudget    time.Duration `default:"${query_budget}" help:"How long one listing looks for matches before it shows what it has; a page then goes on by itself (${default})."`
	ExportLimit    int           `default:"${export_limit}" help:"The most messages that one export holds (${default})."`
	NoExports      bool          `help:"Refuse every export; single messages can still be downloaded."`
}

// logFlags say what is logged, and how.
type logFlags struct {
	LogFormat string     `default:"text" help:"text or json, to standard error." enum:"text,json"`
	LogLevel  slog.Level `default:"info" help:"debug, info, warn or error (${default})."`
}
