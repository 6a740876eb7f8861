package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// ordinaryPositions has values that share their start or their end, and binary bodies, which get no column.
func ordinaryPositions() ordinaryQueue {
	return ordinaryQueue{"fleet", 200, func(d *ordinaryData, i int) ordinaryMessage {
		return ordinaryMessage{
			exchange: "fleet", key: fmt.Sprintf("pos.de.berlin.VAN-%03d", i%23), body: fmt.Sprint("\x00", i),
			headers: map[string]any{
				"task":  d.oneOf("fleet.routing.tasks.recalculate_eta fleet.maintenance.tasks.inspect fleet.billing.tasks.add_toll"),
				"depot": fmt.Sprintf("https://www.example.com/depots/%d/vans/positions/latest", i%7),
			},
		}
	}}
}

// shownCells has the characters of each cell that are neither dropped nor clipped.
const shownCells = `[...document.querySelectorAll("#rows tr:nth-child(-n + 8) .col bdi")].filter((text) => text.checkVisibility()).map((text) => {
	const cell = text.closest("td").getBoundingClientRect();
	const nodes = document.createTreeWalker(text, NodeFilter.SHOW_TEXT);
	const range = new Range();
	let Visible = "";
	while (nodes.nextNode()) {
		[...nodes.currentNode.data].forEach((letter, i) => {
			range.setStart(nodes.currentNode, i);
			range.setEnd(nodes.currentNode, i + 1);
			const { left, right, width } = range.getBoundingClientRect();
			if (width && left >= cell.left && right <= cell.right) Visible += letter;
		});
	}
	return { Visible, Whole: text.textContent };
})`

func TestAValueLosesNoMoreThanTheRoomRequires(t *testing.T) {
	testtier.Exhaustive(t)
	const list = "/?cols=$routing_key,task,depot&facet=task"

	p := visit(t, ordinaryPositions().serve(t, 0))
	defer p.leave()

	var narrower []shownValue
	for _, width := range []int64{1280, 1360, 1440, 1920} {
		p.resize(width)
		p.open(list)
		p.awaitTrue("the list is there", isSettled)
		p.cutsNoShortValue()

		cells := eval[[]shownValue](t, p.ctx, shownCells)
		if len(cells) != 3*8 {
			t.Fatalf("at %d px: got %d cells, want 24", width, len(cells))
		}
		for i, cell := range cells {
			looksAlike := func(other shownValue) bool { return other.Visible == cell.Visible && other.Whole != cell.Whole }
			if slices.ContainsFunc(cells, looksAlike) || (narrower != nil && !strings.Contains(cell.Visible, narrower[i].Visible)) {
				t.Errorf("at %d px: got %+v, want it to differ from the others, and to show what a narrower window does", width, cell)
			}
			if (width == 1920 && cell.Visible != cell.Whole) || strings.Contains(cell.Whole, "…") {
				t.Errorf("at %d px: got %+v, want all of it", width, cell)
			}
		}
		narrower = cells
	}

	tasks := eval[[]shownValue](t, p.ctx, shownValues)
	for _, task := range tasks {
		if name := task.Whole[strings.LastIndex(task.Whole, ".")+1:]; !strings.HasSuffix(task.Visible, name) || len(tasks) != 3 {
			t.Errorf("the sidebar has %+v among %d tasks, want its last part %q among 3", task, len(tasks), name)
		}
	}
}
