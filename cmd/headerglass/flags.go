package main

import (
	"log/slog"
	"time"
)

// explorerFlags are what serve, demo and replay have in common: keeping messages and showing them.
// --help shows each group under its title.
type explorerFlags struct {
	pageFlags   `group:"Web server:"`
	keepFlags   `group:"Storage:"`
	accessFlags `group:"Access:"`
	signOnFlags `group:"Single sign-on and roles:"`
	watchFlags  `group:"Views and watches:"`
	limitFlags  `group:"Limits:"`
	logFlags    `group:"Logging:"`
}

// pageFlags say where the page is, and how it reads headers.
type pageFlags struct {
	Listen   string   `default:"127.0.0.1:8080" placeholder:"HOST:PORT" help:"Address to listen on (${default})."`
	BasePath string   `placeholder:"/PATH" help:"URL path under which a reverse proxy serves headerglass."`
	Dialect  string   `default:"${dialect}" help:"How to read the type tags of headers. The default, ${default}, chooses qpid-java for Qpid Broker-J, and lenient for everything else. The choices are ${enum}." enum:"auto,${dialects}"`
	Contract []string `placeholder:"FILE" help:"Validate headers against an AsyncAPI document or JSON Schema. The filter violates() finds the messages that are not valid. Repeatable." type:"existingfile"`
	TraceUrl string   `placeholder:"URL" help:"Link template for trace ids, with {trace} and optionally {span}, such as https://traces.example/trace/{trace}."`
}

// keepFlags say what is kept of a message, and how much of all.
type keepFlags struct {
	Memory    byteSize  `default:"${memory}" placeholder:"SIZE" help:"Memory limit for messages; the oldest are evicted first (${default})."`
	BodyLimit byteSize  `default:"${body_limit}" placeholder:"SIZE" help:"Bytes of each body to keep in memory (${default}). Unless you set it, spare memory also keeps whole bodies for downloads, except in a relay. --history stores them whole in any case."`
	Redact    redaction `placeholder:"PATTERNS" help:"Values to remove from each message before it is stored, such as authorization,x-api-*,$$user_id,$$body.password,$$body. Repeatable. See headerglass help redaction."`
	Lake      string    `placeholder:"DIR" help:"Also write every message to Parquet files in DIR/source=NAME/date=DATE/hour=HOUR, for DuckDB, Spark and others. A crash loses the file that is being written. With --mode drain, add --history so that a crash loses no message."`
	LakeMode  fileMode  `placeholder:"MODE" default:"0600" help:"Permissions of the Parquet files in --lake (${default}). For example, 0640 lets the files' group read them. The directories get matching permissions."`

	bodyLimitSet bool // even if to its default
}

// limitFlags say how much may be asked of the explorer.
type limitFlags struct {
	MaxLive        int           `default:"${max_live}" help:"Maximum number of live websocket connections (${default})."`
	MaxLivePerAddr int           `default:"${max_live_per_address}" help:"Maximum number of live websocket connections from one IP address (${default}). Behind a reverse proxy, give --trusted-proxy, or all clients count as one address." name:"max-live-per-address"`
	MaxQueries     int           `default:"${max_queries}" help:"Maximum number of concurrent queries (${default})."`
	QueryBudget    time.Duration `default:"${query_budget}" help:"How long a search runs before the page shows the matches so far (${default}). The search then continues."`
	ExportLimit    int           `default:"${export_limit}" help:"Maximum number of messages in one export (${default})."`
	NoExports      bool          `help:"Disable exports; single messages can still be downloaded."`
}

// logFlags say what is logged, and how.
type logFlags struct {
	LogFormat string     `default:"text" help:"Log format: text or json. The log goes to standard error. Without this flag, a terminal gets plain sentences instead." enum:"text,json"`
	LogLevel  slog.Level `default:"info" help:"Log level: debug, info, warn or error (${default})."`

	formatGiven bool
	terminal    *terminal // set by logger, if sentences take the place of the log
}
