package leftover

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/web/broker/internal/copyplan"
)

var errBroken = errors.New("the connection has ended")

// mockCluster records each request with its time, such as "1s unbind a", and each warning as "warn".
type mockCluster struct {
	Remover
	began time.Time

	lock    sync.Mutex
	answers map[string]error // by request, such as "dial" or "delete a"
	hangs   string           // a request that takes until its context ends
	events  []string

	unbindTime time.Duration
}

func inVirtualTime(t *testing.T, answers map[string]error, test func(*testing.T, *mockCluster)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		m := &mockCluster{began: time.Now(), answers: answers}
		defer m.stop()
		test(t, m)
	})
}

func (m *mockCluster) request(ctx context.Context, request string) error {
	m.lock.Lock()
	m.events = append(m.events, fmt.Sprint(time.Since(m.began).Truncate(time.Second), " ", request))
	answer, hangs := m.answers[request], m.hangs == request
	m.lock.Unlock()

	if hangs {
		<-ctx.Done()
		return errBroken
	}
	return answer
}

func (m *mockCluster) Unbind(ctx context.Context, queue string, _ copyplan.Binding) error {
	time.Sleep(m.unbindTime)
	if ctx.Err() != nil {
		return errBroken
	}
	return m.request(ctx, "unbind "+queue)
}

func (m *mockCluster) Delete(ctx context.Context, queue string, _ bool) error {
	return m.request(ctx, "delete "+queue)
}

func (m *mockCluster) Close() {}

func (m *mockCluster) Write(line []byte) (int, error) {
	return len(line), m.request(context.Background(), "warn")
}

func (m *mockCluster) add(name string) { m.addWithBindings(name, 1) }

func (m *mockCluster) addWithBindings(name string, count int) {
	bindings := make([]copyplan.Binding, count)
	for i := range bindings {
		bindings[i].Key = fmt.Sprint(i)
	}

	m.Add(Queue{
		Name: name, VHost: "/", Bindings: bindings,
		Dial: func(ctx context.Context) (Conn, error) { return m, m.request(ctx, "dial") },
		Log:  slog.New(slog.NewTextHandler(m, &slog.HandlerOptions{Level: slog.LevelWarn})),
	})
}

func (m *mockCluster) recover() {
	m.lock.Lock()
	defer m.lock.Unlock()
	m.answers = nil
}

// want compares the events that contain a word, or with "" all of them.
func (m *mockCluster) want(t *testing.T, word, want string) {
	t.Helper()
	synctest.Wait()
	m.lock.Lock()
	defer m.lock.Unlock()
	events := slices.DeleteFunc(slices.Clone(m.events), func(event string) bool { return !strings.Contains(event, word) })
	if got := strings.Join(events, ", "); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestRemover_TriesEachSecond(t *testing.T) {
	inVirtualTime(t, map[string]error{"dial": errBroken}, func(t *testing.T, m *mockCluster) {
		m.add("a")
		time.Sleep(1500 * time.Millisecond)
		m.recover()
		time.Sleep(time.Hour)
		m.want(t, "", "0s dial, 1s dial, 2s dial, 2s unbind a, 2s delete a")
	})
}

func TestRemover_AFailedDeleteIsNoError(t *testing.T) {
	inVirtualTime(t, map[string]error{"delete a": errBroken}, func(t *testing.T, m *mockCluster) {
		m.add("a")
		time.Sleep(warnAfter)
		if warning := m.Warning(); warning != "" {
			t.Error(warning)
		}

		time.Sleep(time.Hour)
		m.want(t, "warn", "")
		m.want(t, " a", "0s unbind a, 0s delete a, 5s delete a, 15s delete a, 35s delete a, 1m15s delete a")
	})
}

func TestRemover_NoQueueKeepsAnotherBound(t *testing.T) {
	inVirtualTime(t, map[string]error{"unbind b": errBroken}, func(t *testing.T, m *mockCluster) {
		m.hangs = "delete a"
		for _, name := range []string{"a", "b", "c"} {
			m.add(name)
			synctest.Wait()
		}
		m.want(t, "unbind c", "0s unbind c")
	})
}

func TestRemover_WarnsUntilTheQueueIsGone(t *testing.T) {
	for name, answers := range map[string]map[string]error{
		"exclusive":     {"unbind a": ErrLocked},
		"no node":       {"dial": errBroken},
		"no login":      {"dial": ErrLogin},
		"no permission": {"unbind a": ErrRefused, "delete a": ErrRefused},
	} {
		t.Run(name, func(t *testing.T) {
			inVirtualTime(t, answers, func(t *testing.T, m *mockCluster) {
				m.add("a")
				time.Sleep(warnAfter - time.Millisecond)
				early := m.Warning()
				time.Sleep(time.Minute)
				due := m.Warning()
				m.recover()
				time.Sleep(loginEvery)

				if late := m.Warning(); early != "" || !strings.HasSuffix(due, ": rabbitmqctl delete_queue -p / a") || late != "" {
					t.Errorf("got %q, %q and %q, want a warning only in between", early, due, late)
				}
				m.want(t, "warn", "5s warn")
			})
		})
	}
}

func TestRemover_OtherEnds(t *testing.T) {
	inVirtualTime(t, map[string]error{"unbind a": ErrRefused}, func(t *testing.T, m *mockCluster) {
		m.add("a")
		time.Sleep(time.Hour)
		m.want(t, "", "0s dial, 0s unbind a, 0s delete a")
	})
	inVirtualTime(t, map[string]error{"dial": ErrNoVHost}, func(t *testing.T, m *mockCluster) {
		m.add("a")
		time.Sleep(time.Hour)
		m.want(t, "", "0s dial")
	})
}

func TestRemover_TheLastReaderWaits(t *testing.T) {
	inVirtualTime(t, map[string]error{"dial": errBroken}, func(t *testing.T, m *mockCluster) {
		first, last := m.Enter(false), m.Enter(false)
		m.add("a")
		first()
		if waited := time.Since(m.began); waited > 0 {
			t.Errorf("the first reader has waited %s", waited)
		}

		time.AfterFunc(1500*time.Millisecond, m.recover)
		last()
		m.want(t, " a", "2s unbind a, 2s delete a")
	})
}

func TestRemover_RepeatsTheWarningAtExit(t *testing.T) {
	for goesOn, want := range map[bool]string{false: "", true: "37s delete a"} {
		inVirtualTime(t, map[string]error{"dial": ErrLogin}, func(t *testing.T, m *mockCluster) {
			leave := m.Enter(goesOn)
			m.add("a")
			time.Sleep(7 * time.Second)
			leave()
			m.want(t, "", "0s dial, 5s warn, 7s dial, 7s warn")

			m.recover()
			time.Sleep(time.Hour)
			m.want(t, "delete", want)
		})
	}
}

func TestRemover_MarkUnboundEndsOneWarning(t *testing.T) {
	inVirtualTime(t, map[string]error{"dial": errBroken}, func(t *testing.T, m *mockCluster) {
		m.add("a")
		m.add("b")
		time.Sleep(warnAfter)
		m.MarkUnbound("a")
		if got := m.Warning(); !strings.HasSuffix(got, ": rabbitmqctl delete_queue -p / b") {
			t.Errorf("got %q, want a warning about b alone", got)
		}
	})
}

func TestRemover_ExitWaitsWhileItUnbinds(t *testing.T) {
	inVirtualTime(t, nil, func(t *testing.T, m *mockCluster) {
		m.unbindTime = 100 * time.Millisecond
		leave := m.Enter(false)
		m.addWithBindings("a", 120)
		leave()
		m.want(t, "delete", "12s delete a")
	})
}

func TestRemover_ExitIsBounded(t *testing.T) {
	inVirtualTime(t, nil, func(t *testing.T, m *mockCluster) {
		m.hangs = "dial"
		leave := m.Enter(false)
		m.add("a")
		leave()
		m.want(t, "warn", "5s warn")
		if waited := time.Since(m.began); waited != exitTimeout {
			t.Errorf("it has waited %s, want %s", waited, exitTimeout)
		}
	})
}
