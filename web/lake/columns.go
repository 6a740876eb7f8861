package lake

// The columns that a message is made again from.
const (
	colSource        = "source"
	colReceived      = "received"
	colExchange      = "exchange"
	colRoutingKey    = "routing_key"
	colRedelivered   = "redelivered"
	colBodySize      = "body_size"
	colBody          = "body"
	colContentHeader = "content_header"
	colRedacted      = "redacted"
	colMethod        = "method"
	colHeaders       = "headers"
)

// row is a message as the schema has it. Its fields are the columns in their order; no value is
// ever put into it.
type row struct {
	Source      string `parquet:"source,dict"`
	Seq         int64  `parquet:"seq"`
	Received    int64  `parquet:"received,timestamp(microsecond:utc)"`
	Exchange    string `parquet:"exchange,dict"`
	RoutingKey  string `parquet:"routing_key,dict"`
	Redelivered bool   `parquet:"redelivered"`

	ContentType     *string `parquet:"content_type,optional,dict"`
	ContentEncoding *string `parquet:"content_encoding,optional,dict"`
	DeliveryMode    *int32  `parquet:"delivery_mode,optional"`
	Priority        *int32  `parquet:"priority,optional"`
	CorrelationID   *string `parquet:"correlation_id,optional"`
	ReplyTo         *string `parquet:"reply_to,optional,dict"`
	Expiration      *string `parquet:"expiration,optional,dict"`
	MessageID       *string `parquet:"message_id,optional"`
	Timestamp       *int64  `parquet:"timestamp,optional,timestamp(microsecond:utc)"`
	Type            *string `parquet:"type,optional,dict"`
	UserID          *string `parquet:"user_id,optional,dict"`
	AppID           *string `parquet:"app_id,optional,dict"`
	ClusterID       *string `parquet:"cluster_id,optional,dict"`

	Headers     map[string]string `parquet:"headers,optional" parquet-key:",dict" parquet-value:",dict"`
	HeaderTypes map[string]string `parquet:"header_types,optional" parquet-key:",dict" parquet-value:",dict"`

	Damaged       bool   `parquet:"damaged"`
	Duplicates    bool   `parquet:"duplicates"`
	BodySize      int64  `parquet:"body_size"`
	Body          []byte `parquet:"body"`
	ContentHeader []byte `parquet:"content_header"`
}

// markedRow is a row with the message's redaction marks (see [redacted.Marks]) and its method.
type markedRow struct {
	row
	Redacted string `parquet:"redacted,dict"`
	Method   string `parquet:"method,dict"`
}
