package body

import (
	"math"
	"strconv"
)

// appendFloat appends the shortest digits that identify a float of so many bits. As in encoding/json and JavaScript, only
// a number below 1e-6 or from 1e21 on has an exponent. JSON has no NaN and no infinity: those are written as Go does.
func appendFloat(dst []byte, f float64, bits int) []byte {
	smallest, tooLarge := 1e-6, 1e21
	if bits == 32 {
		smallest, tooLarge = float64(float32(smallest)), float64(float32(tooLarge))
	}
	if size := math.Abs(f); f == 0 || (size >= smallest && size < tooLarge) {
		return strconv.AppendFloat(dst, f, 'f', -1, bits)
	}

	start := len(dst)
	dst = strconv.AppendFloat(dst, f, 'e', -1, bits)
	if last := len(dst) - 1; last-start > len("e-0") && string(dst[last-len("e-0"):last]) == "e-0" {
		return append(dst[:last-1], dst[last]) // 1e-07 becomes 1e-7
	}
	return dst
}
