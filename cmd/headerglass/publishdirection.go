package main

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// recording is a file, or all Parquet files of one source. A lake begins a new file every few minutes, so a message can
// be published in one and delivered in another.
type recording struct {
	file, source string // one of them is set
	parquet      bool
}

func recordingOf(file string, parquet bool, sources []string) recording {
	if parquet && len(sources) == 1 {
		return recording{source: sources[0], parquet: true}
	}
	return recording{file: file, parquet: parquet}
}

// oneDirection keeps the messages of each recording that went one way, and says what it leaves out. A relay,
// a capture and the firehose see a message when it is published, and again when it is delivered or returned.
func oneDirection(all []parcel, direction string) (kept []parcel, notes []string, err error) {
	var order []recording
	parcelsOf := map[recording][]parcel{}
	for _, p := range all {
		if p.recording != (recording{}) && parcelsOf[p.recording] == nil {
			order = append(order, p.recording)
		}
		parcelsOf[p.recording] = append(parcelsOf[p.recording], p)
	}

	chosen := map[recording]map[flow]bool{}
	for _, r := range order {
		parcels := parcelsOf[r]
		name := filesOf(parcels)

		var leftOut []string
		if chosen[r], leftOut = chooseFlows(parcels, direction); len(chosen[r]) == 0 {
			return nil, nil, usageError{fmt.Sprintf("%s contains no %s messages; remove --direction", name, direction)}
		}
		if r.parquet {
			leftOut = append(repeatsWithoutDirection(parcels), leftOut...)
		}
		for _, note := range leftOut {
			notes = append(notes, name+": "+note+".")
		}
	}

	skipped := func(p parcel) bool { return p.recording != (recording{}) && !chosen[p.recording][p.flow()] }
	return slices.DeleteFunc(all, skipped), notes, nil
}

// filesOf names the files of one recording.
func filesOf(parcels []parcel) string {
	first := parcels[0].file
	if parcels[len(parcels)-1].file == first {
		return first
	}
	return first + " with the other files of its source"
}

// flow is a direction among the traced messages, or among the others. An export of several queues can have both
// kinds, and the traced publications do not stand for what waits in the other queues.
type flow struct {
	direction string
	traced    bool
}

func (p parcel) flow() flow {
	switch p.method {
	case wire.Publish:
		return flow{"published", p.traced}
	case wire.Return:
		return flow{"returned", p.traced}
	}
	return flow{"delivered", p.traced}
}

// chooseFlows takes one direction of each kind, and says what that leaves out.
func chooseFlows(parcels []parcel, wanted string) (chosen map[flow]bool, notes []string) {
	counts := map[flow]int{}
	for _, p := range parcels {
		counts[p.flow()]++
	}

	chosen = map[flow]bool{}
	for _, traced := range []bool{false, true} {
		found := false
		for _, direction := range []string{"published", "delivered", "returned"} {
			switch n := counts[flow{direction, traced}]; {
			case n == 0:
			case direction == wanted || (wanted == "auto" && !found):
				chosen[flow{direction, traced}] = true
				found = true
			case direction == "returned":
				notes = append(notes, plural.Of(n, "returned message")+" skipped: a return repeats a published message")
			default:
				notes = append(notes, fmt.Sprintf(
					"%s skipped, so that none is published twice; --direction %s takes %s instead",
					plural.Of(n, direction+" message"), direction, plural.Verb(n, "it", "them")))
			}
		}
	}
	return chosen, notes
}

// repeatsWithoutDirection warns of messages that may be one message twice, in a Parquet file that
// does not record which way each went.
func repeatsWithoutDirection(parcels []parcel) (notes []string) {
	type content struct {
		key  string
		body [sha256.Size]byte
	}
	distinct := map[content]bool{}
	for _, p := range parcels {
		if p.method != wire.Deliver || p.traced {
			return nil
		}
		distinct[content{string(p.RoutingKey), sha256.Sum256(p.Body)}] = true
	}
	if n := len(parcels) - len(distinct); n > 0 {
		notes = append(notes, plural.Of(n, "message")+" with the routing key and body of an earlier one. "+
			"The file does not say which were published and which delivered, so all go out; "+
			"if it is from a relay or a capture, export it again with the filter $method = publish")
	}
	return notes
}
