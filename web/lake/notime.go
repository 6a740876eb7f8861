package lake

import (
	"encoding/json"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// noTimeKey names the metadata that has a file's noTimeSpans as JSON.
const noTimeKey = "headerglass.no_time"

// noTimeSpans has for each source when its first and its last message without a time were received, in Unix microseconds.
// Those were waiting when the reading began, so they are close together.
//
// A column would change the schema of a lake. Row numbers would be wrong in a file that another program has filtered or
// sorted, since some keep the metadata.
type noTimeSpans map[string][2]int64

func (s noTimeSpans) add(m archive.Message) {
	if !m.Origin().NoTime(m.Seq()) {
		return
	}

	at := m.Received().UnixMicro()
	span, ok := s[m.Origin().Source]
	if !ok {
		span = [2]int64{at, at}
	}
	s[m.Origin().Source] = [2]int64{min(span[0], at), max(span[1], at)}
}

func (s noTimeSpans) save(file rowWriter) {
	if len(s) > 0 {
		text, _ := json.Marshal(s) // it cannot fail
		file.SetKeyValueMetadata(noTimeKey, string(text))
	}
}

func (s noTimeSpans) contains(source string, received time.Time) bool {
	span, ok := s[source]
	return ok && span[0] <= received.UnixMicro() && received.UnixMicro() <= span[1]
}

// noTimeSpans returns none if the metadata is missing or damaged.
func (f file) noTimeSpans() (spans noTimeSpans) {
	text, _ := f.Lookup(noTimeKey)
	_ = json.Unmarshal([]byte(text), &spans)
	return spans
}
