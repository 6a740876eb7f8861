package action

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/shellword"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action/internal/framework"
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

// The headers that a redrive adds. Two of them have a second form, for consumers that accept only text.
const (
	// counterHeader counts how often a message was redriven. RabbitMQ's own count starts again each time. It is an
	// int32, or its digits.
	counterHeader = "x-headerglass-redrives"
	// targetHeader names the queue of the last redrive. That drops x-death, which may have been the only record of the origin.
	targetHeader = "x-headerglass-target"
	// sourceHeader names the queue that the last redrive took the message from. Release 6dc49e1 did not write it.
	sourceHeader = "x-headerglass-source"
	// overruledHeader names the queue that home-made headers suggested, if the last redrive went elsewhere.
	overruledHeader = "x-headerglass-overruled"
	// deathsHeader repeats the entries that a redrive leaves in x-death, which RabbitMQ 4 overwrites at the next
	// rejection. It is an array, or the base64 of the encoded array.
	deathsHeader = "x-headerglass-deaths"
)

func addedByRedrive(header string) bool {
	return slices.Contains([]string{counterHeader, targetHeader, sourceHeader, overruledHeader, deathsHeader}, header)
}

// redrivesIn reads counterHeader in either form. It returns 0 if the header is absent or not a number.
func redrivesIn(headers fieldtable.Table) int64 {
	const maxRedrives = 1 << 30 // one more still fits into an int32

	header, _ := headers.Get(counterHeader)
	n, isNumber := header.Int64()
	if !isNumber {
		digits, _ := framework.Text(headers, counterHeader)
		n, _ = strconv.ParseInt(digits, 10, 64)
	}
	return min(max(n, 0), maxRedrives)
}

// savedDeaths reads deathsHeader in either form.
func savedDeaths(headers fieldtable.Table) []death {
	if text, isText := framework.Text(headers, deathsHeader); isText {
		array, err := base64.StdEncoding.DecodeString(text)
		if err != nil {
			return nil
		}

		field := slices.Concat([]byte{byte(len(deathsHeader))}, []byte(deathsHeader), array)
		headers = fieldtable.View(headeredit.WithLength(field), fieldtable.RabbitMQ())
		if headers.Valid() != nil {
			return nil
		}
	}
	return readDeaths(headers, deathsHeader)
}

// withOwnHeadersAsText returns a valid table with counterHeader and deathsHeader in their text form.
func withOwnHeadersAsText(table []byte) []byte {
	headers := fieldtable.View(table, fieldtable.RabbitMQ())
	count, _ := headers.Get(counterHeader)
	if n, isNumber := count.Int64(); isNumber {
		table = withText(table, counterHeader, strconv.FormatInt(n, 10))
	}
	if deaths, _ := headers.Get(deathsHeader); deaths.Kind() == fieldtable.KindArray {
		table = withText(table, deathsHeader, base64.StdEncoding.EncodeToString(deaths.Encoded()))
	}
	return table
}

// warnOfHeadersBesidesText names the headers that are not ours to change, and that Watermill refuses.
func (out *outgoing) warnOfHeadersBesidesText(verb Verb) {
	table, _ := wire.ViewContentHeader(out.header).HeaderTable()
	for scan := fieldtable.View(table, fieldtable.RabbitMQ()).Scan(); scan.Next(); {
		if scan.Value().Tag() == 'S' {
			continue
		}

		name := string(scan.Name())
		remedy := "a redrive with --unset " + shellword.Arg(name) + " removes it"
		if verb == Move && name == "x-death" {
			remedy = "a redrive removes it"
		}
		out.note(fmt.Sprintf("warning: header %q is not text, so a Watermill consumer would refuse the message; %s", name, remedy))
	}
}
