package acting

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/sources"
)

// mostListed keeps a filter that lists numbers within the length of a URL that proxies accept.
const mostListed = 400

var errTooMany = errors.New("too many numbers for a filter")

// ReturnFilter returns a filter for exactly the messages that have come back to the queues, or "" if none is short enough.
func ReturnFilter(ctx context.Context, queues []action.QueueReturns) (string, error) {
	var parts []string
	for _, q := range queues {
		filter, err := filterForSeqs(ctx, q.View, q.Seqs, mostListed/len(queues))
		switch {
		case errors.Is(err, errTooMany):
			return "", nil
		case err != nil || len(queues) == 1:
			return filter, err
		}
		parts = append(parts, fmt.Sprintf("($source = %s AND %s)", query.Text(q.Source), filter))
	}
	return strings.Join(parts, " OR "), nil
}

// filterForSeqs lists a few numbers. For more it takes their range, and lists the messages in it that are not meant.
func filterForSeqs(ctx context.Context, v sources.View, seqs []uint64, most int) (string, error) {
	const readable = 20
	if len(seqs) <= min(readable, most) {
		return "$seq IN " + numberList(seqs), nil
	}

	span := fmt.Sprintf("$seq >= %d AND $seq <= %d", seqs[0], seqs[len(seqs)-1])
	for _, wider := range []string{span + " AND x-headerglass-redrives IS NOT NULL", span} {
		matched, others, err := splitMatches(ctx, v, wider, seqs, most)
		switch {
		case errors.Is(err, errTooMany), err == nil && matched < len(seqs):
		case err != nil || len(others) == 0:
			return wider, err
		default:
			return wider + " AND $seq NOT IN " + numberList(others), nil
		}
	}

	if len(seqs) > most {
		return "", errTooMany
	}
	return "$seq IN " + numberList(seqs), nil
}

// splitMatches counts the matches of a filter that are among seqs, and returns the numbers of the others.
func splitMatches(ctx context.Context, v sources.View, filter string, seqs []uint64, most int) (matched int, others []uint64, err error) {
	compiled, err := query.Compile(filter)
	if err != nil {
		return 0, nil, err
	}

	err = v.EachStored(ctx, sources.Query{Filter: compiled}, func(m archive.Message) error {
		if _, meant := slices.BinarySearch(seqs, m.Seq()); meant {
			matched++
			return nil
		}
		if others = append(others, m.Seq()); len(others) > min(most, len(seqs)) {
			return errTooMany
		}
		return nil
	})
	return matched, others, err
}

func numberList(seqs []uint64) string {
	numbers := make([]string, len(seqs))
	for i, seq := range seqs {
		numbers[i] = strconv.FormatUint(seq, 10)
	}
	return "(" + strings.Join(numbers, ", ") + ")"
}
