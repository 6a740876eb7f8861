package main

import (
	"cmp"

	"github.com/headerglass/headerglass/web"
)

// enablingAdvice says how to get the queue list, the opening of queues, and actions. Only serve has flags for them. The
// zero value is for a command that never has them, such as replay.
type enablingAdvice struct{ queues, pick, actions string }

func (a enablingAdvice) addTo(r *web.Remedies) {
	const openBroker = "open the broker itself, with headerglass URL"
	r.Queues = cmp.Or(a.queues, openBroker)
	r.Pick = cmp.Or(a.pick, openBroker)
	r.Actions = cmp.Or(a.actions, openBroker+" --allow-actions")
}

func (f *explorerFlags) serveAdvice() enablingAdvice {
	advice := enablingAdvice{
		queues:  "start headerglass with --management URL",
		pick:    "start headerglass with --pick to allow it",
		actions: "start headerglass with --allow-actions",
	}
	if f.needsOperator() {
		advice.actions += ", a login and --operator NAME"
	}
	return advice
}

func demoAdvice() enablingAdvice {
	const plain = "start headerglass demo without --single"
	return enablingAdvice{queues: plain, pick: plain, actions: plain + ", --allow-host, --trusted-proxy or a login, on loopback"}
}
