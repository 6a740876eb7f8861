//go:build !unix

package journal

import "github.com/headerglass/headerglass/web/internal/durable"

// On Windows, a new file takes its permissions from its directory, whoever creates it.
func diskOf(string) durable.FS { return durable.OS{} }
