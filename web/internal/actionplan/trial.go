package actionplan

// TrialResult is what a trial has seen. It is empty until a trial has been watched to its end.
type TrialResult string

// The results of a trial, as the API names them.
const (
	CameBack     TrialResult = "came_back"
	NoneCameBack TrialResult = "none_came_back"
	CannotTell   TrialResult = "cannot_tell"
)
