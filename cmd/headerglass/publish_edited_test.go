package main

import (
	"os/exec"
	"path/filepath"
	"reflect"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/programs"
)

func TestNodePublishSendsWhatJqHasMended(t *testing.T) {
	t.Parallel()
	p := startPublishing(t)
	p.fill(t, "broken", false, nil, 0)
	noError(t, p.ch.Publish("", "broken", false, false, amqp.Publishing{
		Headers: amqp.Table{"authorization": "secret", "retries": "3", "small": int16(-2)}, AppId: "shop", Body: []byte("cut of"),
	}))
	p.untilWaiting(t, "broken", 1)
	exported := filepath.Join(t.TempDir(), "broken.jsonl")
	asked(t, "", "export", "--amqp", p.url, "--queue", "broken", "--out", exported)

	const edit = `del(.headers.fields[] | select(.key == "authorization")) | .properties.app_id = "mender" | .body = {id: 7} |
		(.headers.fields[] | select(.key == "retries")) += {type: "int32", value: 3}`
	mended, err := exec.CommandContext(t.Context(), programs.Need(t, "jq"), edit, exported).Output() // #nosec G204 -- the test's own file
	noError(t, err)
	code, out, errs := runCLI(t, "", "publish", "--amqp", p.url, "--exchange", "", "--routing-key", "q", "--yes", p.file(t, "mended.json", mended))
	if code != exitOK {
		t.Fatalf("exit code %d: %s%s", code, out, errs)
	}
	wantSaid(t, out+errs, "1 message edited")
	got, _, err := p.ch.Get("q", true)
	noError(t, err)
	if want := (amqp.Table{"retries": int32(3), "small": int16(-2)}); !reflect.DeepEqual(got.Headers, want) || got.AppId != "mender" || string(got.Body) != `{"id":7}` {
		t.Errorf("got %#v from %s with %s, want %#v", got.Headers, got.AppId, got.Body, want)
	}
}
