package broker

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// Remedies are what whoever runs the explorer can do about what a sentence says, in the words of
// the program: its flags. An empty one is left out.
type Remedies struct {
	Loss     string // drain would keep what it removes in memory only
	Counted  string // peek would have a queue count deliveries
	Limit    string // of such a queue it is not known after how many it drops a message
	Few      string // of such a queue that are too few for peek
	Stream   string // peek or drain finds a stream
	NoStream string // a stream is asked for, and the queue is none
	Offset   string // the broker cannot deliver a message of a stream
	Binding  string // nor one that was copied
	Exchange string // an exchange has the name of a missing queue; NAME stands for a shell word
	Key      string // the copy of an exchange waits for consent that its own key would not need

	ScanMemory  string // a scan would evict its own messages
	HistoryFull string
	HistorySize string // a message is larger than a quarter of the history; a sentence

	Management string // a queue cannot be copied without the management API
	Shared     string // peek withholds messages from the queue's consumers
	Hold       string // holding would show more of a queue than passes do
	Browse     string // a browser misses the messages that a consumer takes first
	// SomeCopies and AllCopies say how to send the copies of dead letters. QUEUE and FILTER stand for shell words.
	SomeCopies, AllCopies string
	// OtherVHost follows their QUEUE if the URL names another virtual host. NAME stands for a shell word.
	OtherVHost string
	// Channels says how to choose the number of channels of an action. COUNT stands for it.
	Channels string

	CAFile     string // a certificate is signed by an unknown authority
	ServerName string // a certificate is for another name, as through a tunnel
	NameAPI    string // a guessed management API is not used

	// Consent, if set, replaces Accept for the risks that a Prompt asks about.
	Consent string
	// Accept says how to accept any other risk of the preflight check. RISK stands for its name.
	Accept string
}

// forRisk returns what lets a source continue in spite of a risk.
func (r Remedies) forRisk(risk source.Risk) string {
	own := map[source.Risk]string{
		source.RiskRedeliveryCount: r.Counted, source.RiskUnknownLimit: r.Limit, source.RiskLowLimit: r.Few,
	}
	if needsConsent(risk) {
		own[risk] = r.Consent
	}
	return cmp.Or(own[risk], strings.ReplaceAll(r.Accept, "RISK", string(risk)))
}

// withAPI leaves out the advice to name a management API. Where that fails, its own error says what to do.
func (r Remedies) withAPI() Remedies {
	r.Management = ""
	if r.Accept != "" {
		r.Limit = ""
	}
	return r
}

// forChannels returns how to run an action with n channels.
func (r Remedies) forChannels(n int) string {
	return strings.ReplaceAll(cmp.Or(r.Channels, "allow the action COUNT channels"), "COUNT", strconv.Itoa(n))
}

// remedied adds what can be done to what is wrong.
func remedied(wrong, remedy string) string {
	if remedy == "" {
		return wrong
	}
	return wrong + "; " + remedy
}
