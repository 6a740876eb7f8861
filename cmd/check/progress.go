package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"
)

// maxSilence leaves a margin below the 30 seconds that the manual promises, for a busy machine.
const maxSilence = 20 * time.Second

// progress passes output on. Whenever no line has been printed for maxSilence, it says what the running steps are doing.
type progress struct {
	mu      sync.Mutex
	out     io.Writer
	midLine bool
	running []runningStep
	timer   *time.Timer // runs while a step does
}

type runningStep struct {
	step
	context *stepContext
	start   time.Time
}

func (p *progress) Write(text []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if len(text) > 0 {
		p.midLine = text[len(text)-1] != '\n'
	}
	if len(p.running) > 0 && slices.Contains(text, '\n') {
		p.timer.Reset(maxSilence)
	}
	return p.out.Write(text)
}

// track reports on a step until done is called.
func (p *progress) track(st step, sc *stepContext) (done func()) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.timer == nil {
		p.timer = time.AfterFunc(maxSilence, p.report)
	}
	p.running = append(p.running, runningStep{st, sc, time.Now()})

	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()

		p.running = slices.DeleteFunc(p.running, func(r runningStep) bool { return r.context == sc })
		if len(p.running) == 0 {
			p.timer.Stop()
			p.timer = nil
		}
	}
}

func (p *progress) report() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.running) == 0 {
		return
	}

	var parts []string
	for _, r := range p.running {
		activity := r.about
		if current := r.context.activity.Load(); current != nil {
			activity = *current
		}
		parts = append(parts, fmt.Sprintf("%s (%v): %s", r.name, time.Since(r.start).Round(time.Second), activity))
	}

	if p.midLine {
		fmt.Fprintln(p.out)
		p.midLine = false
	}
	fmt.Fprintln(p.out, "...", strings.Join(parts, " | "))
	p.timer.Reset(maxSilence)
}
