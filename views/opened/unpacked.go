package opened

import (
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/kit"
)

const (
	// maxUnpackedBytes limits the work for one page, since a value of 300 bytes may hold 256 KiB.
	maxUnpackedBytes = 2 << 20
	// shownUnpackedBytes is how much of one value's text is shown in a table.
	shownUnpackedBytes = 16 << 10
)

// unpackedText is the text in a header that is packed in base64 or gzip.
type unpackedText struct {
	layers string // such as "base64, gzip"
	parts  []kit.Part
	isJSON bool
	// note says why parts are only the beginning, or is "".
	note string
	// moreURL leads to the value alone, where more of it is shown.
	moreURL string
}

// unpack opens v, which is not redacted, if it is packed text.
func (b *treeBuilder) unpack(n *Node, v fieldtable.Value) {
	packed, ok := v.Text()
	if !ok {
		packed, ok = v.Bytes()
	}
	if !ok || n.Value.From > 0 || b.unpackedBytes >= maxUnpackedBytes {
		return
	}

	layers, produced := query.UnpackHeader(packed)
	b.unpackedBytes += produced
	if layers == nil {
		return
	}

	u := new(unpackedText)
	var names []string
	for _, layer := range layers {
		names = append(names, layer.Name)
		if layer.Damage != "" {
			u.note = "Decoding stopped: " + layer.Damage + "."
		}
	}
	u.layers = strings.Join(names, ", ")

	last := layers[len(layers)-1]
	text := kit.Clip(last.Inside, pageBytes)
	if !n.Value.isPage() {
		text = kit.Clip(text, min(shownUnpackedBytes, b.values.left))
		b.values.left -= len(text)
	}
	isCut := len(text) < len(last.Inside)
	if isCut && !n.Value.isPage() {
		u.moreURL = b.at(n.Offset, 0)
	}
	if isCut || last.More {
		u.note = "Only the first " + kit.Size(len(text)) + " are shown."
	}

	if pretty, ok := prettyJSON(text); ok && b.values.take(len(pretty)) {
		u.parts, u.isJSON = laidOut(pretty), true
	} else {
		u.parts = kit.Parts(text)
	}
	n.Value.unpacked = u
}
