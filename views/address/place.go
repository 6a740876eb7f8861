package address

import (
	"net/url"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// The parameters that tie a link to its queues. The name in its path cannot: of two queues with one name, the one that
// is opened first gets it.
const (
	// PlaceParameter is CLUSTER/HOSTS/VHOST/NAME, each part escaped as in a path. Further names may follow.
	PlaceParameter = "place"
	// NamedParameter has the name that the source of each place had. Only a filter on $source needs that.
	NamedParameter = "named"
)

// exchangeMark begins the name of an exchange. Escaping leaves none in a name.
const exchangeMark = "!"

// placeFields is how many parts of a place come before its names.
const placeFields = 3

// Placed ties a link to the queues of these sources.
func (l Links) Placed(link string, sources ...string) string {
	if l.PlaceOf == nil {
		return link
	}

	var places []source.Place
	var names []string
	for _, name := range sources {
		if place := l.PlaceOf(name); place != (source.Place{}) {
			places = append(places, place)
			names = append(names, name)
		}
	}

	link = WithPlaces(link, places...)
	if len(places) > 0 && strings.Contains(strings.ToLower(l.State.Q), "$source") {
		link = WithParameter(link, NamedParameter, strings.Join(names, ","))
	}
	return link
}

// placedKey ties a link to the queue of a message. A key has no source where the page has only one.
func (l Links) placedKey(link string, k Key) string {
	if k.Source == "" {
		return l.PlacedAlone(link)
	}

	l.State.Q = "" // the other names in a filter would need their places too
	return l.Placed(link, k.Source)
}

// PlacedAlone ties a link to the page's queue. It leaves that of all queues as it is.
func (l Links) PlacedAlone(link string) string {
	if len(l.Shown) != 1 {
		return link
	}
	return l.Placed(link, l.Shown...)
}

// WithPlaces adds places to a URL that has no fragment. Neighbours in one virtual host share a parameter.
func WithPlaces(link string, places ...source.Place) string {
	var values []string
	var previous string
	for _, p := range places {
		if p == (source.Place{}) {
			continue
		}

		host := escapePart(p.Cluster) + "/" + escapePart(p.Hosts) + "/" + escapePart(p.VHost)
		if host != previous {
			values = append(values, host)
			previous = host
		}

		name := escapePart(p.Name)
		if p.Exchange {
			name = exchangeMark + name
		}
		values[len(values)-1] += "/" + name
	}

	for _, value := range values {
		link = WithParameter(link, PlaceParameter, value)
	}
	return link
}

func escapePart(text string) string { return strings.ReplaceAll(url.PathEscape(text), "%2C", ",") }

// ParsePlaces reads what WithPlaces has written.
func ParsePlaces(values url.Values) (places []source.Place, ok bool) {
	for _, value := range values[PlaceParameter] {
		escaped := strings.Split(value, "/")
		if len(escaped) <= placeFields {
			return nil, false
		}

		parts := make([]string, len(escaped))
		for i, part := range escaped {
			var err error
			parts[i], err = url.PathUnescape(strings.TrimPrefix(part, exchangeMark))
			if err != nil || (i > 0 && part == "") { // only the cluster's name may be missing
				return nil, false
			}
		}

		for i := placeFields; i < len(parts); i++ {
			places = append(places, source.Place{
				Cluster: parts[0], Hosts: parts[1], VHost: parts[2],
				Name: parts[i], Exchange: strings.HasPrefix(escaped[i], exchangeMark),
			})
		}
	}
	return places, true
}
