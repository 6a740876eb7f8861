package params

import (
	"net/url"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// maxClicks bounds the work of one request, since each click parses the filter anew.
const maxClicks = 200

// afterClicks applies the parameters "click" to a filter, in their order. Each range takes the next min and max.
func afterClicks(filter string, values url.Values) (string, error) {
	if len(values["click"]) > maxClicks {
		return "", Invalid("click", "A URL has at most "+strconv.Itoa(maxClicks)+" clicks.")
	}

	ranges := 0
	for _, text := range values["click"] {
		var click query.Click
		click.Verb, click.Subject, _ = strings.Cut(text, " ")
		if click.Verb == "range" {
			click.From = nth(values["min"], ranges)
			click.To = nth(values["max"], ranges)
			ranges++
		}

		var err error
		if filter, err = query.ReadChoices(filter).After(click); err != nil {
			return "", Invalid("click", "The filter cannot be changed so: "+strings.TrimSuffix(err.Error(), ".")+".")
		}
	}
	return filter, nil
}

func nth(values []string, i int) string {
	if i < len(values) {
		return values[i]
	}
	return ""
}
