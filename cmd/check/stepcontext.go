package main

import (
	"context"
	"os/exec"
	"slices"
	"sync"
	"sync/atomic"
)

// stepContext is what the scheduler shares with a running step and the programs that it starts.
type stepContext struct {
	lowPriority bool
	apt         *sync.Mutex  // the same for all steps: dpkg refuses a second installation
	cpu         atomic.Int64 // nanoseconds, of the programs that have ended
	note        string       // for the step's line in the summary
	missing     []tool       // whose tests the step left out
	activity    atomic.Pointer[string]

	reporting sync.Mutex // guards the rest, because a step may run go test twice at once
	passed    int        // top-level tests
	ran       []string   // "package Test"
	failures  []string   // for each failed test, the command that repeats it
	leftFor   lackedBy
}

// setActivity says what the step is doing, for the lines that report progress.
func (sc *stepContext) setActivity(text string) { sc.activity.Store(&text) }

type stepContextKey struct{}

// currentStep returns the step that ctx belongs to. Outside a step, it returns the defaults.
func currentStep(ctx context.Context) *stepContext {
	if sc, ok := ctx.Value(stepContextKey{}).(*stepContext); ok {
		return sc
	}
	return &stepContext{apt: new(sync.Mutex)}
}

// lowestPriority returns the prefix of a command line that runs a program at the lowest priority.
// Linux's idle policy is preferred, because a test that wakes up preempts it at once. Windows has
// neither program, so all steps have the same priority there.
func lowestPriority(ctx context.Context) []string {
	if exec.CommandContext(ctx, "chrt", "--idle", "0", "true").Run() == nil {
		return []string{"chrt", "--idle", "0"}
	}
	if exec.CommandContext(ctx, "nice", "-n", "19", "true").Run() == nil {
		return []string{"nice", "-n", "19"}
	}
	return nil
}

// newCommand returns a command with the priority of the current step.
func newCommand(ctx context.Context, name string, args ...string) *exec.Cmd {
	if currentStep(ctx).lowPriority {
		line := slices.Concat(lowestPriority(ctx), []string{name}, args)
		name, args = line[0], line[1:]
	}
	return exec.CommandContext(ctx, name, args...) // #nosec G204 -- the steps name their own programs
}

// addCPUTime adds the CPU time of an ended command, and of the children that it waited for, to the
// current step.
func addCPUTime(ctx context.Context, cmd *exec.Cmd) {
	if state := cmd.ProcessState; state != nil {
		currentStep(ctx).cpu.Add(int64(state.UserTime() + state.SystemTime()))
	}
}
