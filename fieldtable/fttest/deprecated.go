// Package fttest builds field tables for tests.
//
// Deprecated: Use package encode to write tables, and package specimens for sample tables.
package fttest

import (
	"math/rand"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/specimens"
)

// Encoder is [encode.Encoder].
type Encoder = encode.Encoder

// Class is [specimens.Class].
type Class = specimens.Class

// Specimen is [specimens.Specimen].
type Specimen = specimens.Specimen

// Table calls [encode.Table].
func Table(write func(*Encoder)) []byte { return encode.Table(write) }

// Claiming calls [encode.Claiming].
func Claiming(length uint32, write func(*Encoder)) []byte { return encode.Claiming(length, write) }

// Classes calls [specimens.Classes].
func Classes() []Class { return specimens.Classes() }

// Specimens calls [specimens.Specimens].
func Specimens() []Specimen { return specimens.Specimens() }

// Deep calls [specimens.Deep].
func Deep(levels int) []byte { return specimens.Deep(levels) }

// Celery calls [specimens.Celery].
func Celery(r *rand.Rand) []byte { return specimens.Celery(r) }

// XDeath calls [specimens.XDeath].
func XDeath(r *rand.Rand) []byte { return specimens.XDeath(r) }

// NServiceBus calls [specimens.NServiceBus].
func NServiceBus(r *rand.Rand) []byte { return specimens.NServiceBus(r) }

// OTel calls [specimens.OTel].
func OTel(r *rand.Rand) []byte { return specimens.OTel(r) }

// Spring calls [specimens.Spring].
func Spring(r *rand.Rand) []byte { return specimens.Spring(r) }

// Small calls [specimens.Small].
func Small(r *rand.Rand) []byte { return specimens.Small(r) }

// Big calls [specimens.Big].
func Big(r *rand.Rand) []byte { return specimens.Big(r) }

// Mix calls [specimens.Mix].
func Mix(r *rand.Rand) []byte { return specimens.Mix(r) }
