package facts

// RabbitMQ repeats a part of x-death in six headers of every dead letter. Pages fold them into one line.
const (
	DeathSummaryNames = "x-first-death-*, x-last-death-*"
	// DeathSummaryInfix is in each of their names.
	DeathSummaryInfix = "st-death-"
)

// IsDeathSummary reports whether a header is one of those.
func IsDeathSummary(name string) bool {
	switch name {
	case "x-first-death-exchange", "x-first-death-queue", "x-first-death-reason",
		"x-last-death-exchange", "x-last-death-queue", "x-last-death-reason":
		return true
	}
	return false
}
