package address

import "strconv"

// The paths that pages link to, below where the explorer is mounted. {seq} is a message's sequence
// number. The table of routes has the others.
const (
	PathList         = "/"
	PathMessage      = messages + "{seq}"
	PathSend         = PathMessage + "/send"
	PathCompare      = "/diff"
	PathFollow       = "/follow"
	PathPaste        = "/inspect"
	PathFailures     = "/failures"
	PathKinds        = "/kinds"
	PathDraft        = "/contract.json"
	PathQueues       = "/queues"
	PathDeadLetters  = "/dead-letters"
	PathUnopened     = "/queues/unopened"
	PathActions      = "/actions"
	PathHealthy      = "/healthy"
	PathActivity     = "/activity"
	PathViews        = "/views"
	PathLogout       = "/logout"
	PathHelp         = "/help"
	PathHelpPage     = PathHelp + "/{page}"
	PathFeed         = "/live"
	PathPoll         = "/poll"
	PathTracing      = "/tracing"
	PathHeartbeat    = "/heartbeat"
	PathSummary      = "/summary"
	PathLeft         = "/left"
	PathExportBodies = "/cut-bodies"
	PathOnward       = "/onward"
	PathExport       = "/export." // and the extension of a format
	PathStatic       = "/static/" // and the name of an asset
	PathComplete     = "/api/complete"
	PathWatches      = "/api/watches"
	PathActionsJSON  = "/api/actions"
	PathMessageJSON  = messagesJSON + "{seq}"

	// PathSource begins the paths of the pages of one source, before its name and the path that the
	// page of all sources has.
	PathSource = "/s/"

	messages     = "/m/"
	messagesJSON = "/api/messages/"
)

func messagePath(k Key) string {
	return sourcePath(k.Source) + messages + strconv.FormatUint(k.Seq, 10)
}

// The paths of single sign-on that pages refer to, beside PathLogout.
const (
	PathSession       = "/oidc/session"
	PathChangeAccount = "/oidc/change-account"
)
