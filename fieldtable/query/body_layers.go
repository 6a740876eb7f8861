package query

import (
	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
)

// The limits within which a body is unwrapped, for filters and for display.
const (
	// MaxBodyLayers is how many layers are removed.
	MaxBodyLayers = body.MaxLayers
	// MaxBodyLayerBytes is how much is unpacked of one layer.
	MaxBodyLayerBytes = body.MaxUnpacked
	// BodyLayersMemory is the most memory that BodyLayers takes: the largest window of zstd, and the layers
	// as they grow.
	BodyLayersMemory = body.MaxWindow + 4*MaxBodyLayers*MaxBodyLayerBytes
)

// BodyLayer is one compression or encoding of a body, and what it held.
type BodyLayer struct {
	Name   string // "gzip", "deflate", "zstd" or "base64"
	Inside []byte
	More   bool   // Inside ends at MaxBodyLayerBytes
	Damage string // why Inside ends early, or ""
}

// BodyLayers unwraps a body as $body does, and returns its layers, the outermost first.
func BodyLayers(contentEncoding string, raw []byte) (layers []BodyLayer) {
	return exportedLayers(body.Unwrap(raw, contentEncoding))
}

func exportedLayers(unwrapped []body.Layer) (layers []BodyLayer) {
	for _, l := range unwrapped {
		layers = append(layers, BodyLayer{Name: l.Format, Inside: l.Inside, More: l.More, Damage: l.Damage()})
	}
	return layers
}

// UnpackHeader opens a header's value that is text in base64, gzip or zlib, within the limits of a body. It returns the
// layers, the outermost first, or nil for any other value. The last layer holds the text, without a terminal's colours.
// produced is how many bytes were unpacked to find that out, so that a caller can limit its work.
func UnpackHeader(value []byte) (layers []BodyLayer, produced int) {
	var unpacker body.HeaderUnpacker
	layers = exportedLayers(unpacker.Layers(value))
	return layers, unpacker.Produced
}

// IsMessagePack reports whether a content type declares MessagePack, or b is exactly one map or array of it.
func IsMessagePack(contentType string, b []byte) bool { return body.IsMessagePack(contentType, b) }

// ReadsAsJSON reports whether the decompressed body of m is MessagePack that is shown and filtered as JSON.
func ReadsAsJSON(m archive.Message, content []byte) bool {
	return body.ReadsAsJSON(storedBody(&m).ContentType, content)
}

// MessagePackAsJSON returns about the first limit bytes of the JSON that filters read. It ends at damage.
func MessagePackAsJSON(b []byte, limit int) []byte {
	converted, _ := body.AppendMessagePack(nil, b, limit)
	return converted
}

// OuterBodyLayer returns the name of the first of BodyLayers, or "". It seldom has to unpack anything.
func OuterBodyLayer(contentEncoding string, raw []byte) string {
	return body.Outer(raw, contentEncoding)
}

// isStillCompressed reports whether a header or the content type declares a compression that was not undone.
func (s *Scratch) isStillCompressed() bool {
	decoder := &s.body.decoder
	if !decoder.MayBeCompressed() {
		return false
	}

	encoded, _ := s.message.HeaderTable()
	return decoder.IsStillCompressed(fieldtable.View(encoded, orLenient(s.dialect)))
}

// isBatch reports whether Spring AMQP has joined several bodies into this one.
func (s *Scratch) isBatch() bool { return len(s.textHeader("springBatchFormat")) > 0 }

func (s *Scratch) textHeader(name string) []byte {
	encoded, ok := s.message.HeaderTable()
	if !ok {
		return nil
	}

	value, err := fieldtable.View(encoded, orLenient(s.dialect)).Lookup(name)
	if err != nil {
		return nil
	}
	return body.HeaderText(value)
}
