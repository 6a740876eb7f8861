package main

import (
	"strings"
	"testing"
)

func TestURLWorksAsItWasPasted(t *testing.T) {
	t.Parallel()
	for _, form := range []string{`"URL"`, " URL\r\n", "pyURL//"} {
		address, api := brokerWithOneDeadLetter(t)
		address = strings.Replace(form, "URL", address, 1)
		env := environment{"HEADERGLASS_AMQP=" + address, "HEADERGLASS_MANAGEMENT='" + api + "'\n"}

		for _, before := range []string{address, "--queue"} {
			code, out, errs := runCLIWith(t, env, "", "query", before, "orders.dlq", "--count")
			if code != exitOK || out != "1\n" {
				t.Errorf("%q: exit code %d: %s%swant 1", before, code, out, errs)
			}
		}
	}
}

func TestDotNetAddressGetsTheURLThatWasMeant(t *testing.T) {
	t.Parallel()
	for _, address := range []string{"rabbitmq://al:zq@h/v", "host=h;virtualHost=v;username=al;password=zq"} {
		for _, line := range []string{"URL", "URL q", "query URL q", "query --amqp URL --queue q"} {
			code, _, errs := runCLI(t, "", strings.Fields(strings.Replace(line, "URL", address, 1))...)
			if code != exitUsage || !strings.Contains(errs, "Try: amqp://al:PASSWORD@h/v\nFor help") || strings.Contains(errs, "zq") {
				t.Errorf("%s with %s: exit code %d: %s", line, address, code, errs)
			}
		}

		if _, _, errs := runCLI(t, "", "version", address); strings.Contains(errs, "zq") {
			t.Errorf("a stray argument shows the password: %s", errs)
		}
	}
}

func TestPasswordThatIsAWordLeavesOurSentenceWhole(t *testing.T) {
	t.Parallel()
	const want = `the broker refused the login of user "al": wrong user name or password`
	address, _ := brokerWithOneDeadLetter(t)

	for _, word := range []string{"wrong", "password", "user", "name", "broker", "login", "refused"} {
		_, _, errs := runCLI(t, "", "query", strings.Replace(address, "hunter2", word, 1), "q", "--management", "off")
		if !strings.Contains(errs, want) {
			t.Errorf("%s: got %swant %s", word, errs, want)
		}
	}
}
