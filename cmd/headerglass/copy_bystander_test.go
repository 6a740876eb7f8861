//go:build unix

package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/eventually"
)

// copiedBindings returns how many bindings of an exchange lead to a copy of either kind.
func (a *actingOn) copiedBindings(exchange string) (copied int) {
	var bindings []struct{ Destination string }
	noError(a.t, a.node.API(http.MethodGet, "exchanges/"+a.vhost+"/"+exchange+"/bindings/source", nil, &bindings))
	for _, b := range bindings {
		if isCopyName(b.Destination) {
			copied++
		}
	}
	return copied
}

// openChildPage starts the default page on q in a process of its own, and waits until it copies.
func (a *actingOn) openChildPage(bindings int) *child {
	page := startChild(a.t, []string{"XDG_STATE_HOME=" + a.dir}, a.url, "q", "--management", a.management, "--listen", "127.0.0.1:0")
	eventual(a.t, "the page copies", func() bool {
		sources := getJSON[struct {
			Sources []struct{ Copying struct{ Bindings int } }
		}](a.t, page.site+"/api/sources").Sources
		return len(sources) == 1 && sources[0].Copying.Bindings == bindings
	})
	return page
}

func TestNodeCompatKillingAPageNacksNothing(t *testing.T) {
	t.Parallel()
	const (
		kills      = 30
		publishers = 3
		batch      = 10
	)
	a := startActing(t, sharedNode.Node(t))
	noError(t, a.ch.QueueBind("q", "k", "amq.direct", false, nil))
	jobs, err := a.ch.Consume("q", "", true, false, false, false, nil)
	noError(t, err)

	var worked, confirmed, nacked atomic.Int64
	go func() {
		for range jobs {
			worked.Add(1)
		}
	}()

	var over atomic.Bool
	var publishing sync.WaitGroup
	stopPublishing := func() {
		over.Store(true)
		publishing.Wait()
	}
	defer stopPublishing()
	for range publishers {
		conn, err := amqp.Dial(a.url)
		noError(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		ch, err := conn.Channel()
		noError(t, err)
		noError(t, ch.Confirm(false))

		publishing.Go(func() {
			for !over.Load() {
				var confirms []*amqp.DeferredConfirmation
				for range batch {
					confirm, err := ch.PublishWithDeferredConfirm("amq.direct", "k", true, false, amqp.Publishing{DeliveryMode: amqp.Persistent})
					if err != nil {
						t.Error(err)
						return
					}
					confirms = append(confirms, confirm)
					time.Sleep(time.Millisecond)
				}
				for _, confirm := range confirms {
					if confirm.Wait() {
						confirmed.Add(1)
					} else {
						nacked.Add(1)
					}
				}
			}
		})
	}

	for range kills {
		page := a.openChildPage(1)
		before := confirmed.Load()
		eventual(t, "messages flow beside the page", func() bool { return confirmed.Load() > before+publishers*batch })
		noError(t, page.cmd.Process.Kill())
		_ = page.cmd.Wait() // it reports the signal
		eventual(t, "the copy is unbound", func() bool { return a.copiedBindings("amq.direct") == 0 })
	}

	// The queues expire while the publishers go on.
	eventually.Equal(t, 2*time.Minute, "what is left of the copies", func() string { return leftOfCopies(t, a.node, a.vhost) }, "")
	stopPublishing()
	if nacked.Load() > 0 {
		t.Errorf("%d of %d messages were nacked", nacked.Load(), nacked.Load()+confirmed.Load())
	}
	eventually.Equal(t, time.Minute, "the worker's messages", worked.Load, confirmed.Load()+nacked.Load())
}

// applicationBindings returns those of a virtual host, without those of copies and of the default exchange.
func applicationBindings(t *testing.T, n *rabbittest.Node, vhost string) (names []string) {
	var listed []struct {
		Source, Destination string
		Key                 string `json:"routing_key"`
	}
	noError(t, n.API(http.MethodGet, "bindings/"+vhost, nil, &listed))
	for _, b := range listed {
		if b.Source != "" && !isCopyName(b.Destination) {
			names = append(names, fmt.Sprint(b))
		}
	}
	slices.Sort(names)
	return names
}

func TestNodeCompatDefinitionsBesideAPageBootANode(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	const keys = 4
	own := rabbittest.NewLazy(rabbittest.Options{}) // other tests' exclusive queues would spoil the shared node's export
	t.Cleanup(own.Stop)
	a := startActing(t, own.Node(t))
	for _, name := range []string{"audit", "q", "shipping"} {
		_, err := a.ch.QueueDeclare(name, true, false, false, false, nil)
		noError(t, err)
		noError(t, a.ch.ExchangeDeclare("to-"+name, "topic", true, false, false, false, nil))
		for i := range keys {
			noError(t, a.ch.QueueBind(name, fmt.Sprint("key.", i), "to-"+name, false, nil))
		}
	}
	want := applicationBindings(t, a.node, a.vhost)

	page := a.openChildPage(keys)
	var byAPI json.RawMessage
	noError(t, a.node.API(http.MethodGet, "definitions", nil, &byAPI))
	byCtl := filepath.Join(a.dir, "rabbitmqctl.json")
	a.node.Ctl(t, "export_definitions", byCtl)
	page.end(t)
	if left := leftOfCopies(t, a.node, a.vhost); left != "" {
		t.Errorf("an orderly end has left %s", left)
	}

	for _, file := range []string{a.file(t, "api.json", byAPI), byCtl} {
		t.Run(filepath.Base(file), func(t *testing.T) {
			t.Parallel()
			exported, err := os.ReadFile(filepath.Clean(file))
			noError(t, err)
			if !strings.Contains(string(exported), copyPrefix) {
				t.Fatal("the export has nothing of the copy")
			}

			fresh, err := rabbittest.Start(rabbittest.Options{Config: "load_definitions = " + file})
			noError(t, err)
			defer fresh.Stop()
			if got := applicationBindings(t, fresh, a.vhost); len(got) != 3*keys || !slices.Equal(got, want) {
				t.Errorf("got the bindings %q, want %q", got, want)
			}
			eventually.Equal(t, 2*time.Minute, "what is left of the copy", func() string { return leftOfCopies(t, fresh, a.vhost) }, "")
		})
	}
}
