package failure

import "testing"

func TestDramatiq(t *testing.T) {
	const body = `{"queue_name":"default","actor_name":"charge","args":[{"options":1}],"options":{"retries":2,"traceback":` +
		`"Traceback (most recent call last):\n  File \"a.py\", line 3, in charge\n    raise X\nValueError: no card\nsecond line\n"}}`
	m := message{key: "default.XQ", body: body, deaths: []death{{"rejected", "default", 1}}}
	m.expect(t, "dramatiq|rejected|default|shop|placed|ValueError|no card|09:00:00|3")
	m.body = body[:len(body)-45] // truncated inside the frames
	m.expect(t, "dramatiq|rejected|default|shop|placed|||09:00:00|3")
	message{key: "default", body: body}.expect(t, "none") // a retry that still waits
}
