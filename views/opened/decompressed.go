package opened

import (
	"encoding/json"
	"unicode/utf8"

	"github.com/headerglass/headerglass/views/kit"
)

type decompressedJSON struct {
	Body
	text   []byte
	source copySource
	// endsEarly is set if the body itself, and no limit, keeps the text from being JSON.
	endsEarly bool
}

// buildDecompressed lays out the first page of a body that is compressed JSON or MessagePack. It is nil for every other
// body. Further pages are those of the bytes, since a page's offset refers to them.
func (in *Opened) buildDecompressed(o Options) *decompressedJSON {
	if o.DecompressedJSON == nil || in.Inside == nil {
		return nil
	}

	page := bodyPage
	if o.MoreBody || in.bodyHighlighter() != nil { // a match may lie anywhere
		page = longBodyPage
	}

	links := in.Links
	links.State.Body = 0
	body := buildBody(o.DecompressedJSON, uint64(len(o.DecompressedJSON)), links, in.Message.Key(), page)
	if body.Dump != nil {
		return nil
	}

	source := copySource{what: "Decoded body"}
	invalid := body.JSON == nil && !json.Valid(o.DecompressedJSON)
	if invalid {
		source.what = "First " + kit.Size(body.Kept) + " of the decoded body"
	}
	if body.NextURL != "" || !utf8.Valid(o.DecompressedJSON) {
		source.url = copyURL(in.Links, in.Message.Key(), "decompressed", 0)
	}
	return &decompressedJSON{body, o.DecompressedJSON, source, invalid && o.DecompressedWhole}
}
