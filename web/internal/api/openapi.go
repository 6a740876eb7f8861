package api

import (
	"net/http"
	"regexp"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/views/address"
)

// Route is a route as the OpenAPI document describes it.
type Route struct {
	Path, Summary string
	// Pages selects the shared parameters that the route takes; Parameters are its own.
	Pages      address.Pages
	Parameters []address.Parameter
	// Schema names the schema of a JSON response. Media is the type of any other; empty for HTML.
	Schema, Media string
	// Scoped routes also exist below /s/{source}. Open routes need no login. Feed is the websocket.
	Scoped, Open, Feed bool
	// Form is what may be posted. Nil: nothing.
	Form *Form
}

// Form is what a page's form sends.
type Form struct {
	Summary  string
	Media    string
	Fields   []string
	Redirect string // where the response leads
}

// Document describes a server.
type Document struct {
	Version string
	Base    string // the path that it is served under
	Login   bool   // it asks for a login
	Routes  []Route
}

// Serves reports whether path is below /api, where errors are JSON too.
func Serves(path string) bool {
	if rest, ok := strings.CutPrefix(path, address.PathSource); ok {
		_, rest, _ = strings.Cut(rest, "/")
		path = "/" + rest
	}
	return path == "/api" || strings.HasPrefix(path, "/api/")
}

// inPath finds the parameters in a route's path.
var inPath = regexp.MustCompile(`\{(\w+)\}`)

// Write sends the document as OpenAPI 3.1.
func (d Document) Write(w http.ResponseWriter) error {
	components, err := schemas()
	if err != nil {
		return err
	}
	paths := object{}
	for _, one := range d.Routes {
		paths[one.Path] = one.operations("")
		if one.Scoped {
			one.Path = address.PathSource + "{source}" + one.Path
			paths[one.Path] = one.operations(", of one source")
		}
	}
	document := object{
		"openapi": "3.1.0",
		"info": object{
			"title": "headerglass", "version": d.Version,
			"description": "Headers of AMQP 0-9-1 messages, as delivered. Only POST changes anything, and only as far as " +
				"the command line allows: /queues opens sources and controls how far they peek, and /actions changes queues. " +
				"Every GET route also answers HEAD.",
		},
		"servers": []object{{"url": d.Base + "/"}},
		"paths":   paths,
		"components": object{
			"schemas": components,
			"securitySchemes": object{
				"basic":  object{"type": "http", "scheme": "basic"},
				"bearer": object{"type": "http", "scheme": "bearer"},
			},
		},
	}
	if d.Base == "" {
		delete(document, "servers") // the one it was read from
	}
	if d.Login {
		document["security"] = []object{{"basic": []string{}}, {"bearer": []string{}}}
	}
	return Write(w, document)
}

// operations are those of one path.
func (r Route) operations(whose string) object {
	get := object{
		"summary": r.Summary + whose, "parameters": r.parameters(),
		"responses": object{"200": r.answer(), "default": r.failure()},
	}
	if r.Feed {
		get["responses"] = object{"101": object{"description": "a websocket"}, "default": r.failure()}
	}
	if r.Open {
		get["security"] = []object{} // no login is asked for
	}
	all := object{"get": get}
	if r.Form != nil {
		fields := object{}
		for _, name := range r.Form.Fields {
			fields[name] = object{"type": "string"}
		}
		form := object{"type": "object", "properties": fields}
		all["post"] = object{
			"summary":     r.Form.Summary,
			"parameters":  r.parameters(),
			"requestBody": object{"content": object{r.Form.Media: object{"schema": form}}},
			"responses": object{
				"200": r.answer(), "default": r.failure(), "303": object{"description": r.Form.Redirect},
			},
		}
	}
	return all
}

// parameters are those of the path and those behind the question mark.
func (r Route) parameters() []object {
	all := []object{}
	for _, m := range inPath.FindAllStringSubmatch(r.Path, -1) {
		p := object{"name": m[1], "in": "path", "required": true}
		switch m[1] {
		case "seq":
			p["description"], p["schema"] = "the message's sequence number", object{"type": "integer", "minimum": 1}
		case "page":
			p["description"], p["schema"] = "the name of a page of the manual", object{"type": "string"}
		default:
			p["description"], p["schema"] = "the name of a source", object{"type": "string"}
		}
		all = append(all, p)
	}
	for _, p := range address.Parameters() {
		if p.Pages&r.Pages != 0 {
			all = append(all, inQuery(p))
		}
	}
	for _, p := range r.Parameters {
		all = append(all, inQuery(p))
	}
	return all
}

func inQuery(p address.Parameter) object {
	schema := object{"type": "string"}
	switch {
	case p.Name == "dialect":
		var names []string
		for _, d := range fieldtable.Dialects() {
			names = append(names, d.Name())
		}
		schema["enum"] = names
	case p.Number:
		schema = object{"type": "integer", "minimum": 0}
	case p.Values != nil:
		schema["enum"] = p.Values
	}
	if p.Repeats {
		schema = object{"type": "array", "items": schema}
	}
	return object{"name": p.Name, "in": "query", "description": p.Meaning, "schema": schema}
}

// answer is what the route gives where it does not fail.
func (r Route) answer() object {
	schema := object{"type": "string"}
	media := r.Media
	switch {
	case r.Schema != "":
		media, schema = "application/json", ref(r.Schema)
	case media == "":
		media = "text/html; charset=utf-8"
	case !strings.HasPrefix(media, "text/"):
		schema = object{} // octets
	}
	return object{"description": r.Summary, "content": object{media: object{"schema": schema}}}
}

// failure is how any failure is told.
func (r Route) failure() object {
	sentence, text := ref("Failure"), object{"type": "string"}
	content := object{
		"application/json": object{"schema": sentence}, "text/plain; charset=utf-8": object{"schema": text},
		"text/html; charset=utf-8": object{"schema": text},
	}
	if Serves(r.Path) {
		content = object{"application/json": object{"schema": sentence}}
	}
	return object{"description": "the error, in one sentence", "content": content}
}
