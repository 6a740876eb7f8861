package api

import (
	"github.com/headerglass/headerglass/fieldtable/source"
)

// passage says how a message passed through a relay. Texts are as their senders wrote them.
type passage struct {
	Method     string     `json:"method" enum:"publish,deliver,get-ok,return"`
	Connection connection `json:"connection"`
	Channel    uint16     `json:"channel"`
	Queue      octets     `json:"queue"`
	Mandatory  bool       `json:"mandatory"`
	Immediate  bool       `json:"immediate"`
	Confirms   bool       `json:"confirms"`
	NoAck      bool       `json:"no_ack"`
	Outcome    outcome    `json:"outcome"`
	AfterMS    float64    `json:"after_ms" doc:"from the message to the outcome"`
	Code       uint16     `json:"code"`
	Text       octets     `json:"text"`
	Published  []uint64   `json:"published" doc:"sequence numbers of the same message as it was published"`
	Delivered  []uint64   `json:"delivered" doc:"likewise, as it was delivered"`
	Returned   []uint64   `json:"returned" doc:"likewise, as it was returned"`
}

type connection struct {
	ID        uint64 `json:"id"`
	Peer      octets `json:"peer"`
	User      octets `json:"user"`
	Mechanism octets `json:"mechanism"`
	Product   octets `json:"product"`
	Version   octets `json:"version"`
	Name      octets `json:"name"`
	VHost     octets `json:"vhost"`
}

type outcome string

func (outcome) schema() object {
	return object{"enum": []string{
		"", "awaited", "confirmed", "refused", "returned", "acknowledged", "rejected", "requeued", "closed", "missed",
	}}
}

// passageMember returns the member "passage" of a message with its leading comma, or nil.
func passageMember(p *source.Passage) ([]byte, error) {
	if p == nil {
		return nil, nil
	}
	c := p.Connection
	b, err := marshal(&passage{
		Method: string(p.Method),
		Connection: connection{
			ID: c.ID, Peer: octets(c.Peer), User: octets(c.User), Mechanism: octets(c.Mechanism),
			Product: octets(c.Product), Version: octets(c.Version), Name: octets(c.Name), VHost: octets(c.VHost),
		},
		Channel: p.Channel, Queue: octets(p.Queue), Mandatory: p.Mandatory, Immediate: p.Immediate,
		Confirms: p.Confirms, NoAck: p.NoAck, Outcome: outcome(p.Outcome), AfterMS: milliseconds(p.After),
		Code: p.Code, Text: octets(p.Text),
		Published: orEmpty(p.Published), Delivered: orEmpty(p.Delivered), Returned: orEmpty(p.Returned),
	})
	return append([]byte(`,"passage":`), b...), err
}
