package management

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// refuseWhere refuses the paths that contain any of some texts.
func refuseWhere(status int, reason string, texts ...string) func(path, password string) (int, string) {
	return func(path, _ string) (int, string) {
		for _, text := range texts {
			if strings.Contains(path, text) {
				return status, reason
			}
		}
		return 0, ""
	}
}

func refuseExcept(right string) func(path, password string) (int, string) {
	return func(_, password string) (int, string) {
		if password == right {
			return 0, ""
		}
		return http.StatusUnauthorized, "Login failed"
	}
}

func TestRefusedUserIsTriedOnceAMinute(t *testing.T) {
	const noAccess = "User not authorised to access virtual host"
	for name, refuse := range map[string]func(path, password string) (int, string){
		"password on 3.10": refuseWhere(http.StatusUnauthorized, "Login failed", ""),
		"password on 4.2":  refuseWhere(http.StatusUnauthorized, "Not_Authorized", ""),
		"tag":              refuseWhere(http.StatusUnauthorized, "Not management user", ""),
		"loopback user":    refuseWhere(http.StatusUnauthorized, "User can only log in via localhost", ""),
		"proxy":            refuseWhere(http.StatusForbidden, "", ""),
		"virtual host":     refuseWhere(http.StatusUnauthorized, noAccess, "/v"),
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				mock := &mockAPI{queues: 10}
				api := follow(t, mock.client(t, "v"), 10)
				failure := func() error { return api.current().Facts(Subject{Queue: "q9"}).Err }

				mock.change(func() { mock.refuse = refuse })
				if got := mock.during(30 * time.Second).refused; got > 8 {
					t.Errorf("got %d refusals in 30 s, want at most 6 of the first round and 2 retries", got)
				}
				time.Sleep(2 * time.Minute)
				if got := mock.during(10 * time.Minute).refused; got < 9 || got > 10 {
					t.Errorf("got %d refusals in 10 minutes, want 9 or 10", got)
				}
				if err := failure(); !strings.Contains(fmt.Sprint(err), `refused user "al"`) {
					t.Errorf("got %v, want the refusal", err)
				}

				mock.change(func() { mock.refuse = nil })
				time.Sleep(time.Minute + PollEvery)
				if err := failure(); err != nil {
					t.Errorf("a minute after its cause has gone: %v", err)
				}
			})
		})
	}
}

func TestNewCredentialsAreTriedAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mock := &mockAPI{queues: 10, password: "old", refuse: refuseExcept("new")}
		api := follow(t, mock.client(t, "v"), 10)
		time.Sleep(5 * time.Minute)

		mock.change(func() { mock.password = "mistyped" })
		if got := mock.during(PollEvery).refused; got != 1 {
			t.Errorf("got %d tries of a wrong password, want 1", got)
		}
		if got := mock.during(30 * time.Second).refused; got != 0 {
			t.Errorf("got %d more tries, want none", got)
		}

		mock.change(func() { mock.password = "new" })
		time.Sleep(PollEvery)
		if facts := api.current().Facts(Subject{Queue: "q9"}); facts.Err != nil || facts.Policies == nil || facts.Bindings == nil {
			t.Errorf("got error %v, policies %v, bindings %v; want the next round whole", facts.Err, facts.Policies, facts.Bindings)
		}
	})
}

func TestRefusalOfAPartLeavesTheRest(t *testing.T) {
	for name, refuse := range map[string]func(path, password string) (int, string){
		"tag monitoring":     refuseWhere(http.StatusUnauthorized, "Not monitor user", "nodes"),
		"other virtual host": refuseWhere(http.StatusUnauthorized, "User not authorised to access virtual host", "/other"),
		"proxy":              refuseWhere(http.StatusUnauthorized, "", "nodes", "vhosts", "policies"),
		"server error":       refuseWhere(http.StatusInternalServerError, "Login failed", "nodes"),
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				mock := &mockAPI{queues: 1, refuse: refuse}
				client := mock.client(t, "v")
				other := mock.client(t, "other")
				other.Backoff = client.Backoff

				for range 10 {
					client.NodeMemory(t.Context())
					client.vhost(t.Context())
					client.Policies(t.Context(), "v")
					_ = listQueues(t.Context(), other)
					if err := listQueues(t.Context(), client); err != nil {
						t.Fatal(err)
					}
				}
			})
		})
	}
}

func TestSourcesThatOpenTogetherShareTheRefusal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mock := &mockAPI{refuse: refuseExcept("another")}
		client := mock.client(t, "v")

		var opening sync.WaitGroup
		for range 64 {
			opening.Go(func() {
				if _, err := client.QueueWithPolicies(t.Context(), "q0", new(any), "q0"); !strings.Contains(fmt.Sprint(err), `refused user "al": the URL has no password`) {
					t.Errorf("got %v, want the refusal", err)
				}
			})
		}
		opening.Wait()
		if got := mock.counts.refused; got > mostUntried {
			t.Errorf("got %d refusals, want at most %d", got, mostUntried)
		}
	})
}

func TestCancelledRetryIsRepeatedSoon(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mock := &mockAPI{refuse: refuseExcept("new")}
		client := mock.client(t, "v")
		for range 10 {
			time.Sleep(lastRefusalPause)
			_ = listQueues(t.Context(), client)
		}

		mock.password = "new"
		hasty, cancel := context.WithTimeout(t.Context(), responseTime/2)
		defer cancel()
		_ = listQueues(hasty, client)

		time.Sleep(PollEvery)
		if err := listQueues(t.Context(), client); err != nil {
			t.Error(err)
		}
	})
}

func TestLateRefusalOfOldCredentialsIsIgnored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mock := &mockAPI{password: "old", refuse: refuseExcept("new")}
		client := mock.client(t, "v")
		go func() { _ = listQueues(t.Context(), client) }()
		time.Sleep(responseTime / 4)

		mock.change(func() { mock.password = "new" })
		go func() { _ = listQueues(t.Context(), client) }()
		time.Sleep(responseTime * 7 / 8) // between the two responses
		if err := listQueues(t.Context(), client); err != nil {
			t.Error(err)
		}
	})
}
