//go:build !unix

package history

import "io/fs"

const (
	modes    = false
	noFollow = 0
	nonBlock = 0
)

func owned(fs.FileInfo, bool) error { return nil }
