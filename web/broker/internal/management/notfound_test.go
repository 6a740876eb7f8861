package management

import (
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyTheBrokersNotFoundMeansMissing(t *testing.T) {
	client := new(mockAPI).client(t, "v")
	for body, want := range map[string]error{
		`{"error":"Object Not Found","reason":"Not Found"}`:  NotListedError(""),
		`{"error":"Object Not Found","reason":"No queue q"}`: NotListedError(""), // LavinMQ words its reasons
		`{"error":"not_found","reason":"vhost_not_found"}`:   NotListedError(""),
		`{"error":"Not Found","reason":"Not Found"}`:         NotListedError(""),
		`{"error":"not_found","reason":"Not Found"}`:         refusedError(""),
		``:                                   StrayNotFoundError(""),
		`404 page not found`:                 StrayNotFoundError(""),
		`<html>404 Not Found</html>`:         StrayNotFoundError(""),
		`{"message":"no Route matched"}`:     StrayNotFoundError(""),
		`{"error":"not_found"}`:              StrayNotFoundError(""),
		`{"status":404,"error":"Not Found"}`: StrayNotFoundError(""),

		`{"kind":"Status","reason":"NotFound","code":404}`: StrayNotFoundError(""),
	} {
		got := client.decode(response{status: http.StatusNotFound, body: []byte(body)}, nil, "the queue")
		if fmt.Sprintf("%T", got) != fmt.Sprintf("%T", want) {
			t.Errorf("%s: got %T, want %T", body, got, want)
		}
	}
}

func TestNotFoundForAVirtualHostBacksOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mock := &mockAPI{queues: 10}
		api := follow(t, mock.client(t, "v"), 10)

		mock.change(func() { mock.refuse = refuseWhere(http.StatusNotFound, "Not Found", "/v") })
		time.Sleep(3 * time.Minute)
		if got := mock.during(10 * time.Minute).refused; got < 9 || got > 10 {
			t.Errorf("got %d refusals in 10 minutes, want 9 or 10", got)
		}

		mock.change(func() { mock.refuse = nil })
		time.Sleep(time.Minute + PollEvery)
		if err := api.current().Facts(Subject{Queue: "q9"}).Err; err != nil {
			t.Errorf("a minute after access was granted: %v", err)
		}
	})
}
