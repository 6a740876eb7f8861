package main

import (
	"encoding/json"
	"fmt"
	"runtime/debug"
	"strconv"
	"time"
)

type film struct {
	Year, Runtime int
	sequel        *film
}

func (f *film) nextYear(string)    { f.Year = f.sequel.Year }
func (f *film) nextRuntime(string) { f.Runtime = f.sequel.Runtime }

func must[T any](_ T, err error) {
	if err != nil {
		panic(err)
	}
}

func show(name string, defect func(string)) {
	for _, v := range []string{"MIA", "soon", "Blue Sky 2"} {
		func() {
			defer func() { fmt.Printf("=== %s\npanic: %v\n\n%s", name, recover(), debug.Stack()) }()
			defect(v)
		}()
	}
}

func main() {
	show("nil-year", new(film).nextYear)
	show("nil-runtime", new(film).nextRuntime)
	show("index", func(v string) { _ = v[len(v)+1] })
	show("assertion", func(v string) { _ = any(v).(float64) })
	show("json-year", func(v string) { must(0, json.Unmarshal(fmt.Appendf(nil, `{"Year":%q}`, v), new(film))) })
	show("json-runtime", func(v string) { must(0, json.Unmarshal(fmt.Appendf(nil, `{"Runtime":%q}`, v), new(film))) })
	show("number", func(v string) { must(strconv.Atoi(v)) })
	show("date", func(v string) { must(time.Parse(time.DateOnly, v)) })
	show("lookup", func(v string) { panic("load airport " + v + ": no rows") })
}
