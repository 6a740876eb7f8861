package reading

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"
)

var rewrite = flag.Bool("rewrite", false, "replace the expected output of the scenarios")

// scenarioEvent is one line of a scenario, or one repetition of it. testdata/README.md has the format.
type scenarioEvent struct {
	at        time.Duration
	name      string
	arguments []string
}

// transcript is what a scenario has led to.
type transcript struct{ strings.Builder }

func (t *transcript) add(at time.Duration, format string, args ...any) {
	fmt.Fprintf(t, "%-5g %s\n", at.Seconds(), fmt.Sprintf(format, args...))
}

// runScenarios plays each scenario of the files that match, and compares the transcript.
func runScenarios(t *testing.T, pattern string, play func(*testing.T, []scenarioEvent) string) {
	files, err := filepath.Glob(filepath.Join("testdata", pattern))
	if err != nil || len(files) == 0 {
		t.Fatalf("no scenarios match %s: %v", pattern, err)
	}

	for _, file := range files {
		text, err := os.ReadFile(filepath.Clean(file))
		if err != nil {
			t.Fatal(err)
		}

		var rewritten []string
		for scenario := range strings.SplitSeq(strings.TrimSpace(strings.ReplaceAll(string(text), "\r", "")), "\n\n") {
			input, want, _ := strings.Cut(scenario+"\n", "----\n")
			sentence, _, _ := strings.Cut(strings.TrimPrefix(input, "# "), "\n")
			t.Run(filepath.Base(file)+"/"+sentence, func(t *testing.T) {
				got := play(t, parseEvents(t, input))
				if got != want && !*rewrite {
					t.Errorf("\n%s---- got\n%s---- want\n%s", input, got, want)
				}
				want = got
			})
			rewritten = append(rewritten, input+"----\n"+want)
		}

		if *rewrite {
			if err := os.WriteFile(file, []byte(strings.Join(rewritten, "\n")), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func parseEvents(t *testing.T, input string) (events []scenarioEvent) {
	for line := range strings.Lines(input) {
		words := strings.Fields(line)
		if words[0] == "#" {
			continue
		}

		span, every, _ := strings.Cut(words[0], "/")
		from, to, _ := strings.Cut(span, "..")
		for at := seconds(t, from); at <= seconds(t, cmp.Or(to, from)); at += seconds(t, cmp.Or(every, "1")) {
			events = append(events, scenarioEvent{at, words[1], words[2:]})
		}
	}
	return events
}

func seconds(t *testing.T, text string) time.Duration {
	d, err := time.ParseDuration(text + "s")
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// assign applies arguments such as Ready=3, Ready+=1 or AtLimit to the fields of a struct.
func assign(t *testing.T, to any, arguments []string) {
	for _, argument := range arguments {
		name, value, _ := strings.Cut(argument, "=")
		name, adds := strings.CutSuffix(name, "+")
		field := reflect.ValueOf(to).Elem().FieldByName(name)
		if !field.IsValid() {
			t.Fatalf("%T has no field %s", to, name)
		}

		switch field.Interface().(type) {
		case bool:
			field.SetBool(value != "false")
		case time.Duration:
			field.SetInt(int64(seconds(t, value)))
		case []string:
			field.Set(reflect.ValueOf(strings.FieldsFunc(value, func(r rune) bool { return r == ',' })))
		default:
			assignScalar(t, field, value, adds)
		}
	}
}

func assignScalar(t *testing.T, field reflect.Value, value string, adds bool) {
	if field.Kind() == reflect.String {
		field.SetString(strings.ReplaceAll(value, "_", " "))
		return
	}

	number, err := strconv.ParseFloat(value, 64)
	if err != nil {
		t.Fatal(err)
	}
	if adds {
		number += field.Convert(reflect.TypeFor[float64]()).Float()
	}
	field.Set(reflect.ValueOf(number).Convert(field.Type()))
}
