// Package layers reads a body that is Protocol Buffers, MessagePack or an Avro object. Unwrapping a body
// (gzip, deflate, zstd, base64) is forwarded to package query, so that the page shows what filters search.
package layers

import "github.com/headerglass/headerglass/fieldtable/query"

// Memory is what unpacking takes at most, in bytes.
const Memory = query.BodyLayersMemory

// Layer is what a body is wrapped in, and what was inside.
type Layer query.BodyLayer

// Outer returns the name of a body's outermost layer, or "". encoding is its content_encoding property.
func Outer(encoding string, b []byte) string { return query.OuterBodyLayer(encoding, b) }

// Unwrap returns the layers of a body, the outermost first.
func Unwrap(encoding string, b []byte) (list []Layer) {
	for _, one := range query.BodyLayers(encoding, b) {
		list = append(list, Layer(one))
	}
	return list
}
