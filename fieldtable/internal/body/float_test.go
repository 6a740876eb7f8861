package body

import (
	"encoding/json"
	"math"
	"testing"
)

func TestAppendFloat_AgreesWithEncodingJSON(t *testing.T) {
	for _, f := range []float64{0, -0.5, 19.99, 5000000001, 1e-6, 9e-7, -1.5e-10, 1e20, 1e21, math.MaxFloat32} {
		wide, _ := json.Marshal(f)
		if got := appendFloat(nil, f, 64); string(got) != string(wide) {
			t.Errorf("64 bits: got %s, want %s", got, wide)
		}

		narrow, _ := json.Marshal(float32(f))
		if got := appendFloat(nil, float64(float32(f)), 32); string(got) != string(narrow) {
			t.Errorf("32 bits: got %s, want %s", got, narrow)
		}
	}
}
