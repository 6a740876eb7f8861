package contrast

import "slices"

// Dead letters are from then, and a copy of live traffic is from now. If the publisher was restarted in between, its
// process id separates the two perfectly, and so does its version. No statistic can tell that from a defect. So a
// condition that has gone from live traffic is tried only after those that have not, and is reported as a change.
// A value that live traffic has is no evidence against failures with a defect, though: see rowsWithDefect.

// suspicion is how likely a condition is to show only that the failures are older than the baseline.
type suspicion uint8

const (
	stillLive suspicion = iota
	// goneOutlier is a blank, or an extreme of a field that varies. A short copy often misses what is that rare.
	goneOutlier
	goneContent
	// goneSetting is what deployments change: a constant, which headers there are, or something that has grown.
	goneSetting
	goneRelease
	// mereAge is a process, a host or a serial number. It is never reported.
	mereAge
)

// mostOfConstant is how many values a constant has during a roll-out.
const mostOfConstant = 2

// liveTraffic judges the candidates of a comparison with healthy rows.
type liveTraffic struct {
	table           *table
	failed, healthy bitset
	// concurrent has the failures since the first healthy row.
	concurrent bitset
	// failing has the rows that were taken out of the baseline because they failed.
	failing *table
	looks   *looks
	// newPublisher is set if a publisher of the failures has gone.
	newPublisher bool
}

// newLiveComparison compares failures with healthy rows, of which there must be some.
func newLiveComparison(failed, healthy, failing []Row) *comparison {
	c := newComparison(failed, healthy)
	began := slices.MinFunc(healthy, compareRows).At
	c.live = &liveTraffic{
		table: c.table, failed: c.inside, healthy: c.outside, failing: newTable(failing, nil), looks: newLooks(),
		concurrent: c.table.where(func(row int) bool { return c.inside.has(row) && c.table.rows[row].At > began }),
	}

	if publishers := c.table.column(PublisherPath); publishers != nil {
		c.live.newPublisher = !c.live.isConcurrent(c.inside) && c.live.isReplaced(publishers)
	}
	return c
}

// separateByAge is separate, with the least suspect candidates that explain the failures.
func (c *comparison) separateByAge() []Finding {
	limit := goneOutlier
	if len(c.live.failing.rows) > 0 { // the copy has not missed the defect
		limit = stillLive
	}

	defective := c.rowsWithDefect()
	for limit < mereAge {
		next := mereAge
		round := *c
		round.allows = func(k *candidate) bool {
			if k.shares.Out > 0 && k.rows.and(round.inside).countIn(defective) >= leastExplained*k.shares.In {
				return false
			}

			level := round.suspicionOf(k)
			if level > limit && k.separates(k.shares) {
				next = min(next, level)
			}
			return level <= limit && c.allows(k)
		}

		if found := round.separate(); found != nil {
			found[0].onlyRelease = limit == goneRelease
			return found
		}
		limit = next
	}
	return nil
}

// rowsWithDefect returns the failures with a changed type or a missing field that no healthy row has. If one tenant
// has sent a number as a text, the tenant sets its failures apart too, but its healthy messages show that it is innocent.
func (c *comparison) rowsWithDefect() bitset {
	strict := *c
	strict.allows = func(k *candidate) bool {
		return k.Test.isDefect() && k.shares.Out == 0 && c.live.judge(k) < goneRelease && c.allows(k)
	}
	strict.list(leastPart)

	intact := c.inside
	for _, k := range strict.separators() {
		intact = intact.without(k.rows)
	}
	return c.inside.without(intact)
}

// adoptCommon sets what a group has in common, with what has gone last. A past release is listed there too, and is
// the group's explanation only if it hides nothing.
func (g *group) adoptCommon(common []Finding) {
	var live, gone []Finding
	for _, f := range common {
		if f.Conditions[0].Gone {
			gone = append(gone, f)
		} else {
			live = append(live, f)
		}
	}

	switch {
	case g.Findings == nil:
		g.Common = slices.Concat(live, gone)
	case live != nil:
		g.Common = slices.Concat(live[:min(len(live), MaxFindings-1)], g.Findings[:1])
		g.Findings = nil
	}
}

// suspicionOf also sets k.Gone. The size of a body waits for a field that accounts for it.
func (c *comparison) suspicionOf(k *candidate) suspicion {
	level := c.live.judge(k)
	k.Gone = level > stillLive
	if k.Path != sizePath || c.live.stillFails(k) {
		return level
	}

	for _, other := range c.candidates {
		if other.Section == Body && other.shares.Out == 0 && other.shares.In >= k.shares.In && c.live.judge(other) == goneContent {
			return max(level, goneContent)
		}
	}
	return level
}

func (l *liveTraffic) judge(k *candidate) suspicion {
	if l.isConcurrent(k.rows) {
		return stillLive
	}

	gone := k.rows.countIn(l.healthy) == 0 && !l.stillFails(k)
	blank := k.isBlank()
	switch {
	case !k.Test.isStructural() && !blank:
		return l.judgeValue(k, gone)
	case !gone:
		return stillLive
	case l.looks.namesProcess(k.column) || namesRelease(k.Path):
		return goneRelease
	case blank:
		return goneOutlier
	case k.Section == Body || k.Test == HasType:
		return goneContent
	}
	return goneSetting
}

func (l *liveTraffic) judgeValue(k *candidate, gone bool) suspicion {
	then := k.column.valuesIn(l.failed.and(k.rows))
	now := k.column.valuesIn(l.healthy)
	values := len(countValues(now))
	constant := len(now) > 0 && values <= mostOfConstant

	// A limit or a length that was fitted to old process ids may take in a new one by chance.
	replaced := gone || (rowsOfMember*values <= len(now) && l.isReplaced(k.column))
	switch {
	case l.looks.isSerial(then, now):
		return mereAge
	case replaced && l.looks.isProcess(k.column, then, constant):
		return mereAge
	case replaced && (k.Path == PublisherPath || l.looks.isRelease(k.column, then)):
		return goneRelease
	case !gone:
		return stillLive
	case trends(then, trendOfCounter):
		return goneRelease
	case k.Test == Shorter, k.Test == Below && k.Value != "0":
		return goneSetting
	case constant && (k.Section != Body || nearlyAllOf(then, hasDigit)):
		return goneSetting
	case values > mostReleases && (k.Section == Body || k.Path == sizePath) && k.Test < Contains:
		return goneOutlier
	}
	return goneContent
}

// isBlank reports whether a candidate asks for a null, an empty text or zero.
func (k *candidate) isBlank() bool {
	if k.Test == HasType {
		return slices.ContainsFunc(k.column.cells, func(v cell) bool { return v.form == Null && v.typeCode == k.Type })
	}
	return k.Test == Equal && (k.Value == "" || k.Value == "0")
}

// isConcurrent reports whether most failures among some rows happened beside the healthy traffic. A few are not
// enough: a consumer may still be working off old messages.
func (l *liveTraffic) isConcurrent(rows bitset) bool {
	return 2*rows.countIn(l.concurrent) > rows.countIn(l.failed)
}

func (l *liveTraffic) stillFails(k *candidate) bool {
	return l.failing.selects(l.failingColumn(k.column), k.Condition).count() > 0
}

func (l *liveTraffic) failingColumn(like *column) *column {
	if col := l.failing.column(like.path); col != nil {
		return col
	}
	return &column{section: like.section}
}

// isReplaced reports whether most failures have a value that live traffic has lost. A value that only the first half
// of the healthy rows has was lost during the copy.
func (l *liveTraffic) isReplaced(col *column) bool {
	now := col.valuesIn(l.healthy)
	early := countValues(now[:len(now)/2])
	late := countValues(now[len(now)/2:])
	failing := countValues(l.failingColumn(col).cells)

	then := col.valuesIn(l.failed)
	lost := 0
	for _, v := range then {
		if late[v.value] == 0 && failing[v.value] <= early[v.value] {
			lost++
		}
	}
	return 2*lost > len(then)
}

// blamesRestart reports whether a finding names a process that sends the healthy traffic too. Failures that arrive
// after a restart look like a rise that the new process has caused.
func (l *liveTraffic) blamesRestart(f Finding) bool {
	return slices.ContainsFunc(f.Conditions, func(cond Condition) bool {
		col := l.table.column(cond.Path)
		if col == nil || cond.Test.isStructural() {
			return false
		}

		healthy := l.table.selects(col, cond).and(l.healthy)
		return healthy.count() >= nearlyAll*l.healthy.count() && l.looks.isProcess(col, col.valuesIn(healthy), false)
	})
}
