package failure

import "testing"

func TestCelery(t *testing.T) {
	m := message{headers: []string{"task", "shop.charge", "origin", "gen1@web", "retries", "2"}}
	m.expect(t, "none")
	m.deaths = []death{{"rejected", "celery", 1}}
	m.expect(t, "celery|rejected|celery|shop|placed|||09:00:00|3")
}
