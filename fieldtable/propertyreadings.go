package fieldtable

import (
	"encoding/binary"
	"unicode/utf8"
)

// TimestampPropertyReading is [Readings] for the property timestamp, whose unit d gives. Path and offsets are left
// to the caller.
func TimestampPropertyReading(value int64, d *Dialect) Reading {
	// Clients read the property with their code for T, so it is judged as the only field of a table.
	const field = "\x00\x00\x00\x0b\x01tT"
	encoded := binary.BigEndian.AppendUint64([]byte(field), uint64(value)) // #nosec G115 -- the same 64 bits

	if d == nil || d.Kind('T') != KindTimestamp {
		d = Lenient()
	}

	clients := Clients()
	for i := range clients {
		if clients[i].plainTimestampProperty {
			clients[i].timestamps = unsignedTimestamps
		}
	}

	r := readingsBy(clients, View(encoded, d))[0]
	return Reading{Text: r.Text, Others: r.Others}
}

// TextPropertyReading is [Readings] for a property that is a short string, such as message_id. Path and offsets are
// left to the caller.
func TextPropertyReading(text []byte) Reading {
	c := comparison{readings: []Reading{{Text: shownText(text)}}}
	if utf8.Valid(text) {
		return c.readings[0]
	}

	for _, c.client = range Clients() {
		switch {
		case c.client.names == utf8Names, c.client.utf8Properties:
			c.refuse(0, "the text is not UTF-8")
		case c.client.replacesInNames:
			c.note(0, replaced(text), "replaces bytes that are not UTF-8")
		}
	}
	return c.readings[0]
}
