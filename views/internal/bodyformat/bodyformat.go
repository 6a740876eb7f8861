// Package bodyformat names the binary formats that views/layers recognizes in a body, and views/opened decodes.
package bodyformat

// The results of layers.Contents. The page also shows them as titles.
const (
	Avro        = "Avro"
	MessagePack = "MessagePack"
	Protobuf    = "Protocol Buffers"
)
