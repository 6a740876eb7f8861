package framework

import (
	"bytes"
	"encoding/json"

	"github.com/headerglass/headerglass/fieldtable/query"
)

func massTransit() Framework { return Framework{ResetBody: resetMassTransit} }

func resetMassTransit(_ *query.Failure, out *Content) {
	var counts struct {
		Headers struct {
			Redeliveries json.RawMessage `json:"MT-Redelivery-Count"`
		}
	}
	if bytes.Contains(out.Body, []byte("MT-Redelivery-Count")) && json.Unmarshal(out.Body, &counts) == nil && counts.Headers.Redeliveries != nil {
		out.note("note: MassTransit's redelivery count" + countStays)
	}
}

func massTransitDelayed(m Message) bool { return m.count("MT-Redelivery-Count") > 0 }
