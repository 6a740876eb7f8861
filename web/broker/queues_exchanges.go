package broker

import (
	"cmp"
	"context"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// Exchanges lists those of the Lister's virtual host, or of every one that the user may read, in one request. Its
// errors are as those of List.
func (l *Lister) Exchanges(ctx context.Context, everyVHost bool) (source.Exchanges, error) {
	if err := l.Management(ctx); err != nil {
		return source.Exchanges{}, err
	}

	var listed []struct {
		VHost, Name, Type string
		Internal          bool
		Stats             struct {
			In struct{ Rate float64 } `json:"publish_in_details"`
		} `json:"message_stats"`
	}
	path := []string{"exchanges", l.vhost}
	if everyVHost {
		path = path[:1]
	}
	query := url.Values{"columns": {"vhost,name,type,internal,message_stats.publish_in_details.rate"}}
	if err := l.api().Get(ctx, query, &listed, "the exchanges", path...); err != nil {
		return source.Exchanges{}, err
	}

	published := map[string]float64{}
	for _, x := range listed {
		published[cmp.Or(x.VHost, l.vhost)] += x.Stats.In.Rate
	}
	all := source.Exchanges{Published: map[string]float64{}}
	for _, vhost := range l.readable(ctx, slices.Collect(maps.Keys(published))) {
		all.Published[vhost] = published[vhost]
	}

	for _, x := range listed {
		vhost := cmp.Or(x.VHost, l.vhost)
		_, readable := all.Published[vhost]
		ours := management.IsCopyName(x.Name) || strings.HasPrefix(x.Name, management.OwnExchangePrefix)
		if readable && !ours && x.Name != "" {
			all.List = append(all.List, source.Exchange{VHost: vhost, Name: x.Name, Type: x.Type, Internal: x.Internal, In: x.Stats.In.Rate})
		}
	}
	return all, nil
}
