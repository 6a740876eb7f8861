package main

import (
	"fmt"
	"io"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/answer"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/sources"
)

// printPlanRows shows the first messages of a plan on a terminal. Piped output is read by scripts and ends up in
// logs, so it gets no message's content.
func printPlanRows(std stdio, r *action.Request, p *action.Plan) {
	printer := terminalPrinter(std, std.out)
	if printer == nil || len(p.Rows) == 0 {
		return
	}

	redaction, err := redactionOfEnv(std)
	if err != nil {
		printNotes(std.err, []string{"the messages are not shown, because HEADERGLASS_REDACT is not valid: " + err.Error()})
		return
	}

	table := &answer.Answer{}
	table.Filter = r.Filter
	table.Dialect = r.Dialect
	printer.Sourced = len(p.Queues) > 1
	printer.WithBody = true
	printer.Attach(table)
	copies := sources.Batch{Redact: redaction}
	for _, m := range p.Rows {
		delivery := wire.Delivery{Exchange: m.Exchange(), RoutingKey: m.RoutingKey(), Header: m.Header().Payload(), BodySize: m.BodySize()}
		if shown, err := copies.Put(delivery, m.Received(), m.Body(), nil); err == nil {
			_ = table.Write(shown.As(m.Seq(), m.Origin()))
		}
	}
	_ = printer.Flush()

	if p.Count > len(p.Rows) {
		_, _ = fmt.Fprintf(std.out, "and %d more\n", p.Count-len(p.Rows))
	}
	_, _ = io.WriteString(std.out, "\n")
}
