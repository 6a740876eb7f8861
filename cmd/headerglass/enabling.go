package main

import (
	"cmp"

	"github.com/headerglass/headerglass/web"
)

// enablingAdvice says how to get the queue list, the opening of queues, actions and sending. Only serve has flags for
// them. The zero value is for a command that never has them, such as replay.
type enablingAdvice struct{ queues, pick, actions, send string }

func (a enablingAdvice) addTo(r *web.Remedies) {
	const openBroker = "open the broker itself, with headerglass URL"
	r.Queues = cmp.Or(a.queues, openBroker)
	r.Pick = cmp.Or(a.pick, openBroker)
	r.Actions = cmp.Or(a.actions, openBroker+" --allow-actions")
	r.Send = cmp.Or(a.send, openBroker+" --allow-send")
}

func (f *explorerFlags) serveAdvice() enablingAdvice {
	advice := enablingAdvice{
		queues:  "start headerglass with --management URL",
		pick:    "start headerglass with --pick to allow it",
		actions: "start headerglass with --allow-actions",
		send:    "start headerglass with --allow-send",
	}
	if f.needsOperator() {
		const login = ", a login and --operator NAME"
		advice.actions += login
		advice.send += login
	}
	return advice
}

func demoAdvice() enablingAdvice {
	const plain = "start headerglass demo without --single"
	const private = plain + ", --allow-host, --trusted-proxy or a login, on loopback"
	return enablingAdvice{queues: plain, pick: plain, actions: private, send: private}
}
