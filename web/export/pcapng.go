package export

import (
	"io"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/capture"
)

// wireshark is a capture of a connection that never was; see [capture.Writer].
func wireshark() Format {
	return Format{
		Extension:  "pcapng",
		Type:       "application/x-pcapng",
		Label:      "pcapng",
		Use:        "for Wireshark",
		Compressed: true, // no program that opens it would uncompress it first
		Copies:     1,    // its frames
		Begin: func(w io.Writer, s Selection) (Writer, error) {
			c, err := capture.NewWriter(w, s.String())
			return wiresharkWriter{c, s, writtenSources{}}, err
		},
	}
}

type wiresharkWriter struct {
	*capture.Writer
	selection Selection
	written   writtenSources
}

func (w wiresharkWriter) Write(m archive.Message) error { return w.Writer.Write(w.written.add(m)) }

// Close says on the last packets what was not known when the file's comment was written.
func (w wiresharkWriter) Close() error {
	w.EmptySources = w.written.empty(w.selection)
	if w.selection.Late != nil && w.selection.Remark() != "" {
		return w.End(w.selection.String())
	}
	return w.Writer.Close()
}

// Cut says in a comment on the last packets what is missing.
func (w wiresharkWriter) Cut(missing int) error {
	w.EmptySources = w.written.empty(w.selection)
	return w.End(capture.CutOff(missing))
}
