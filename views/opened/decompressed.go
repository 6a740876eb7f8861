package opened

import "github.com/headerglass/headerglass/views/kit"

// buildDecompressed lays out the first page of a compressed JSON body. It is nil for every other body. Further pages
// are those of the bytes, since a page's offset refers to them.
func (in *Opened) buildDecompressed(o Options) *Body {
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
	return &body
}

func (in *Opened) decompressedCopy() copySource {
	switch b := in.decompressed; {
	case b.JSON == nil:
		return copySource{what: "First " + kit.Size(b.To) + " of the decoded body"}
	case b.moreURL != "":
		return copySource{what: "Decoded body", url: copyURL(in.Links, in.Message.Key(), "formatted", 0)}
	}
	return copySource{what: "Decoded body"}
}
