package lake

import (
	"encoding/binary"
	"errors"
)

var errPage = errors.New("a page is damaged")

// hybrid reads numbers of some bits each, which are written as runs and packed; see
// https://parquet.apache.org/docs/file-format/data-pages/encodings/#RLE.
type hybrid struct {
	b     []byte
	width int // bits of a number
	left  int // numbers of the run
	value uint32
	// packed: the numbers of the run follow each other in packed, from bit.
	packed []byte
	bit    int
}

func (h *hybrid) next() (uint32, error) {
	if h.left == 0 {
		if err := h.run(); err != nil {
			return 0, err
		}
	}
	h.left--
	if h.packed == nil {
		return h.value, nil
	}
	n := unpack(h.packed, h.bit, h.width)
	h.bit += h.width
	return uint32(n), nil
}

// run begins the next run that has numbers.
func (h *hybrid) run() error {
	for {
		head, size := binary.Uvarint(h.b)
		if size <= 0 || head>>1 > 1<<31-1 {
			return errPage
		}
		h.b = h.b[size:]
		n := int(head >> 1)
		if head&1 == 1 {
			bytes := min(n*h.width, len(h.b)) // the last group may be shorter than it says
			h.packed, h.bit = h.b[:bytes:bytes], 0
			h.b = h.b[bytes:]
			if h.left = n * 8; h.width > 0 {
				h.left = min(h.left, bytes*8/h.width)
			}
		} else {
			bytes := (h.width + 7) / 8
			if bytes > len(h.b) {
				return errPage
			}
			h.value, h.packed = 0, nil
			for i, c := range h.b[:bytes] {
				h.value |= uint32(c) << (8 * i)
			}
			h.b = h.b[bytes:]
			h.left = n
		}
		if h.left > 0 {
			return nil
		}
	}
}

// unpack reads a number of width bits, at most 64, that begins at a bit, the lowest first. What
// lies behind the end is 0.
func unpack(b []byte, bit, width int) (n uint64) {
	for got := 0; got < width; {
		at := bit + got
		if at/8 >= len(b) {
			return n
		}
		take := min(8-at%8, width-got)
		part := uint64(b[at/8]>>(at%8)) & (1<<take - 1)
		n |= part << got
		got += take
	}
	return n
}

// deltas reads integers that are written as differences; see
// https://parquet.apache.org/docs/file-format/data-pages/encodings/#DELTAENC.
type deltas struct {
	b        []byte // after what has been read of the blocks
	minis    int    // miniblocks in a block
	each     int    // numbers in a miniblock
	total    int    // numbers still to come
	value    int64
	began    bool
	least    int64 // of the block
	widths   []byte
	mini     []byte // the miniblock that is being read
	at, left int    // in it: the bit, and how many numbers
}

func newDeltas(b []byte) (d deltas, err error) {
	var head [3]uint64
	for i := range head {
		n, size := binary.Uvarint(b)
		if size <= 0 || n > 1<<31-1 {
			return d, errPage
		}
		head[i], b = n, b[size:]
	}
	first, size := binary.Varint(b)
	if size <= 0 || head[0] == 0 || head[0] > 1<<16 || head[1] == 0 || head[1] > 512 ||
		head[0]%head[1] != 0 || head[0]/head[1]%8 != 0 {
		return d, errPage
	}
	return deltas{
		b: b[size:], minis: int(head[1]), each: int(head[0] / head[1]),
		total: int(head[2]), value: first,
	}, nil
}

func (d *deltas) next() (int64, error) {
	if d.total == 0 {
		return 0, errPage
	}
	d.total--
	if !d.began {
		d.began = true
		return d.value, nil
	}
	if d.left == 0 {
		if err := d.miniblock(); err != nil {
			return 0, err
		}
	}
	width := int(d.widths[0])
	d.value += d.least + int64(unpack(d.mini, d.at, width))
	d.at += width
	if d.left--; d.left == 0 {
		d.widths = d.widths[1:]
	}
	return d.value, nil
}

func (d *deltas) miniblock() error {
	if len(d.widths) == 0 {
		least, size := binary.Varint(d.b)
		if size <= 0 || len(d.b) < size+d.minis {
			return errPage
		}
		d.least = least
		d.widths = d.b[size : size+d.minis]
		d.b = d.b[size+d.minis:]
	}
	width := int(d.widths[0])
	bytes := d.each * width / 8
	if width > 64 || bytes > len(d.b) {
		return errPage
	}
	d.mini, d.b = d.b[:bytes], d.b[bytes:]
	d.at, d.left = 0, d.each
	return nil
}

// rest is what follows the last block once all numbers are read.
func (d *deltas) rest() []byte { return d.b }
