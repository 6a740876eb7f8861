package source

import "time"

// AllTraffic describes a source that shows what is published in one virtual host. A publication that came through
// the firehose is stored as its wrapper, and a copied one as it is.
type AllTraffic struct {
	// TracedSince is when the firehose began to bring every publication, and has done so without a gap. It is zero
	// while tracing is off, and in a cluster, whose nodes can differ.
	TracedSince time.Time
}
