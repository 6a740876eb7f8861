package main

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestProgress_FillsEverySilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		install := func(ctx context.Context, out io.Writer) error {
			time.Sleep(25 * time.Second)
			fmt.Fprint(out, "installed\nhalf a line")
			currentStep(ctx).setActivity("compiling")
			time.Sleep(25 * time.Second)
			return nil
		}
		lint := func(context.Context, io.Writer) error {
			time.Sleep(30 * time.Second)
			return nil
		}

		var out strings.Builder
		(&scheduler{out: &out}).run(t.Context(), []step{
			{name: "tools", lane: alone, about: "install", run: install},
			{name: "lint", lane: background, about: "new files", run: lint},
			{name: "test", about: "none", run: func(context.Context, io.Writer) error { return nil }},
		})
		time.Sleep(time.Minute)

		want := "== tools: install\n... tools (20s): install\ninstalled\nhalf a line\n... tools (45s): compiling\n" +
			"== test: none\n... lint (20s): new files\n== lint: new files\n"
		if out.String() != want {
			t.Errorf("got\n%swant\n%s", out.String(), want)
		}
	})
}
