package capture

import (
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/redacted"
)

// Comments on the first packet of a message in a pcapng export. The reader depends on their words.
const (
	messageComment     = "headerglass message "
	overwrittenComment = "; some of its values were overwritten before it was stored"
	marksComment       = "headerglass redacted: "
	sourceComment      = "headerglass source: "
	noTimeComment      = "headerglass: no time"
	// reconstructedComment stands in for the consumer tag, which only basic.deliver has.
	reconstructedComment = wire.ReconstructedTag
	// emptySourceComment is on the last packet, once for each name.
	emptySourceComment = "headerglass empty source: "

	// maxMarksComment keeps a comment within the 65,535 bytes of a pcapng option.
	maxMarksComment = 60_000
)

// marksComments returns the redaction marks of m as comments, several if they are long.
func marksComments(m archive.Message) (comments []string) {
	for rest := string(redacted.Of(m)); rest != ""; {
		n := min(len(rest), maxMarksComment)
		comments, rest = append(comments, marksComment+rest[:n]), rest[n:]
	}
	return comments
}

// marksIn returns the redaction marks in the comments of a packet. Older exports say only that
// values were overwritten.
func marksIn(comments []string) redacted.Marks {
	var exact strings.Builder
	var marks redacted.Marks
	for _, c := range comments {
		if part, ok := strings.CutPrefix(c, marksComment); ok {
			exact.WriteString(part)
		} else if strings.HasPrefix(c, messageComment) && strings.Contains(c, overwrittenComment) {
			marks = redacted.Unspecified
		}
	}
	if exact.Len() > 0 {
		return redacted.Marks(exact.String())
	}
	return marks
}

// noteSources reads what the comments of a packet say of sources. An export has one message after the other, so the
// next message to be complete is the one that begins in this packet.
func (r *recorder) noteSources(comments []string) {
	var empty []string
	for _, c := range comments {
		if strings.HasPrefix(c, messageComment) {
			r.next = recorded{}
		} else if c == noTimeComment {
			r.next.noTime = true
		} else if c == reconstructedComment {
			r.next.reconstructed = true
		} else if name, ok := strings.CutPrefix(c, sourceComment); ok {
			r.next.source = recordedSource(name)
		} else if name, ok := strings.CutPrefix(c, emptySourceComment); ok {
			empty = append(empty, name)
		}
	}
	r.writer.AddEmptySources(empty)
}
