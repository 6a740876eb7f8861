package params

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"strings"

	"github.com/headerglass/headerglass/web/budget"
)

// layoutTokenBytes keeps a URL short. The hashed text has keyed digests, but no message's values.
const layoutTokenBytes = 9

// LayoutToken returns what stands for encoded columns in a URL.
func LayoutToken(columns []string) string {
	sum := sha256.Sum256([]byte(strings.Join(columns, "\n")))
	return base64.RawURLEncoding.EncodeToString(sum[:layoutTokenBytes])
}

// CacheLayout stores the encoded columns of a page, and returns the token for the page's links.
// A request with that token gets the columns as Previous.
func (p *Parser) CacheLayout(ctx context.Context, columns []string) string {
	const overhead = 256 // of an entry in the cache

	size := overhead
	for _, column := range columns {
		size += len(column)
	}

	token := LayoutToken(columns)
	p.layouts.put(token, columns, size, budget.Addr(ctx))
	return token
}
