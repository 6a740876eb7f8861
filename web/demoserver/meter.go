package demoserver

import "time"

// meterWindow is RabbitMQ's interval of statistics.
const meterWindow = 5 * time.Second

// meter measures a rate for the management API. Server.mu guards it.
type meter struct {
	since time.Time
	count int
	last  float64 // per second, in the window before since
}

func (m *meter) add() {
	m.advance()
	m.count++
}

func (m *meter) advance() {
	if took := time.Since(m.since); took >= meterWindow {
		*m = meter{since: time.Now(), last: float64(m.count) / took.Seconds()}
	}
}

func (m *meter) describe() jsonObject {
	m.advance()
	return jsonObject{"rate": m.last}
}

// meterOf returns the meter of what is published to an exchange.
func (s *Server) meterOf(exchange string) *meter {
	if s.meters[exchange] == nil {
		s.meters[exchange] = new(meter)
	}
	return s.meters[exchange]
}
