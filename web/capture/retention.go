package capture

import (
	"bytes"
	"math"
)

// retention says how much of a body the archive can keep, so that reading holds no more than that.
// The zero value is for a reader that has no archive.
type retention struct {
	prefix int // bytes of any body
	whole  int // a body of up to this size is kept whole, in spare memory

	// inProgress limits the bodies of a capture that have not ended, in bytes for all together. With spare memory,
	// their prefixes do not count.
	inProgress int
	// ofLongLine limits what is kept of a body whose line is longer than maxLine.
	ofLongLine int
}

func retentionOf(cfg Config) retention {
	const (
		spareShare    = 4        // the archive's spare memory is at most one part in so many
		leastHeadroom = 32 << 20 // what the limit on RSS leaves for reading, however small the archive is
	)
	memory := int(min(cfg.Archive.Stats().MaxBytes, math.MaxInt/2))

	prefix := max(cfg.Archive.BodyLimit(), cfg.Archive.Redaction().NeededOfBody())
	r := retention{prefix: min(prefix, memory), whole: cfg.Archive.WholeBodyLimit()}
	r.inProgress = min(max(r.prefix, maxKept/4*3), max(memory, leastHeadroom))
	if r.usesSpare() {
		r.inProgress = min(r.inProgress, max(memory/spareShare, r.whole))
	}

	r.ofLongLine = max(memory/spareShare, leastHeadroom/2, r.whole) // its pieces are copied once
	if cfg.MustFit {
		r.ofLongLine = memory - 1 // a body that fills the memory leaves no room for its header
	}
	return r
}

func (r retention) usesSpare() bool { return r.whole > r.prefix }

// of returns how many bytes can be kept of a body of that size.
func (r retention) of(size uint64) int {
	if size <= uint64(max(r.whole, 0)) {
		return max(r.whole, r.prefix)
	}
	return r.prefix
}

// keptOfStreams is the limit for all that the streams of a capture keep. Bodies get three quarters of it.
func (r retention) keptOfStreams() int {
	const framesAndHeaders = maxKept / 4
	return max(maxKept, (r.inProgress+framesAndHeaders)/3*4)
}

// counted returns how many bytes of a body of that length count toward inProgress.
func (r retention) counted(length int) int {
	if r.usesSpare() {
		return max(length-r.prefix, 0)
	}
	return length
}

// admit returns the part of b that is to be added to a body in progress.
func (k *keeping) admit(c *content, b []byte) []byte {
	r := k.retention
	if r == (retention{}) {
		return b
	}

	b = b[:min(len(b), max(r.of(c.d.BodySize)-len(c.body), 0))]
	if k.inProgress+r.counted(len(c.body)+len(b))-r.counted(len(c.body)) <= r.inProgress {
		return b
	}
	if !r.usesSpare() {
		return nil
	}
	if len(c.body) <= r.prefix {
		return b[:r.prefix-len(c.body)]
	}

	// Spare memory takes only whole bodies. This one can no longer be whole, so it makes room for the others.
	freed := len(c.body) - r.prefix
	c.body = bytes.Clone(c.body[:r.prefix])
	c.reserved -= freed
	k.kept -= freed
	k.inProgress -= freed
	return nil
}
