package wordset

import (
	"encoding/binary"
	"math/bits"
)

// A list is the number of its entries as a uvarint, and then bits, the lowest first. Each entry has:
//
//	the gap from the last fingerprint: its high bits as so many zeros and a one, and riceBits low bits
//	a zero and the number of a zone in 4 bits, or a one and a bit for each zone
const (
	everyZone = 1<<Zones - 1
	// spread is how many fingerprints there are for each entry, so an absent key hits one list in 128.
	spread   = 128
	riceBits = 6
)

func fingerprint(k Key, entries uint64) uint64 {
	return uint64(k) << partBits >> 32 * (entries * spread) >> 32
}

// lookUp returns the zones that may have k.
func lookUp(list []byte, k Key) (zones uint16) {
	entries, size := binary.Uvarint(list)
	if size <= 0 || entries > maxKeys {
		return everyZone
	}
	list = list[size:]
	want := fingerprint(k, entries)
	have := uint64(0)
	at := uint(0)
	for range entries {
		w := bitsAt(list, at)
		for ; uint32(w) == 0; w = bitsAt(list, at) { // #nosec G115 -- the low half is meant
			if at, have = at+32, have+32<<riceBits; at/8 > uint(len(list)) {
				return everyZone
			}
		}
		zeros := uint(bits.TrailingZeros64(w)) // #nosec G115 -- below 32
		w >>= zeros + 1
		if have += uint64(zeros)<<riceBits | w&(1<<riceBits-1); have > want {
			break
		}
		w >>= riceBits
		at += zeros + 1 + riceBits + 1 + 4 + uint(w&1)*(Zones-4)
		if have == want && w&1 == 0 {
			zones |= 1 << (w >> 1 & (Zones - 1))
		} else if have == want {
			zones |= uint16(w >> 1 & everyZone)
		}
	}
	return zones
}

// bitsAt returns at least 57 bits. Those beyond the end are 0.
func bitsAt(b []byte, at uint) uint64 {
	if at/8+8 <= uint(len(b)) {
		return binary.LittleEndian.Uint64(b[at/8:]) >> (at % 8)
	}
	var last [8]byte
	copy(last[:], b[min(at/8, uint(len(b))):])
	return binary.LittleEndian.Uint64(last[:]) >> (at % 8)
}

// encodeList takes sorted entries of a Builder.
func encodeList(entries []uint64) []byte {
	count := uint64(len(entries))
	list := binary.AppendUvarint(make([]byte, 0, 2*count+2), count)
	var pending uint64
	var held int
	put := func(value uint64, n int) {
		pending |= value << held
		for held += n; held >= 8; held -= 8 {
			list, pending = append(list, byte(pending&0xff)), pending>>8
		}
	}
	last := uint64(0)
	for _, e := range entries {
		at := fingerprint(Key(e), count)
		for range (at - last) >> riceBits {
			put(0, 1)
		}
		put(1|(at-last)&(1<<riceBits-1)<<1, 1+riceBits)
		if zones := e & everyZone; bits.OnesCount64(zones) == 1 {
			put(uint64(bits.TrailingZeros64(zones))<<1, 1+4) // #nosec G115 -- below 16
		} else {
			put(1|zones<<1, 1+Zones)
		}
		last = at
	}
	put(0, 7)
	return list
}
