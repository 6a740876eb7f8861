package address

// FormatCount asks the feed of a list to count the new matches instead of sending their rows.
const FormatCount = "count"

// Counts is Live for a list whose rows stand still, such as a sorted one.
func (l Links) Counts() string {
	state := l.State.fromStart()
	fields := append(state.fields(OnList), field{"format", FormatCount})
	return l.Base + l.list(PathFeed) + question(encode(fields))
}
