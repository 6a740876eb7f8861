package query

import "github.com/headerglass/headerglass/fieldtable/internal/failure"

// StackPart is consecutive lines of a stack.
type StackPart struct {
	Lines []string
	// Library is set for frames that are not the application's.
	Library bool
}

// StackParts divides the stack into the frames of libraries and all other lines.
func (f *Failure) StackParts() (parts []StackPart) {
	failure.EachLine([]byte(f.Stack), func(line []byte, library bool) {
		if len(parts) == 0 || parts[len(parts)-1].Library != library {
			parts = append(parts, StackPart{Library: library})
		}
		last := &parts[len(parts)-1]
		last.Lines = append(last.Lines, string(line))
	})
	return parts
}
