package demoserver

import (
	"maps"
	"net/url"
	"regexp"
)

// describeQueuePage is the paged list of queues. They always fit on one page. The caller holds mu.
func (s *Server) describeQueuePage(query url.Values) (any, bool) {
	pattern := query.Get("name")
	if query.Get("use_regex") != "true" {
		pattern = regexp.QuoteMeta(pattern)
	}
	wanted, err := regexp.Compile("(?i)" + pattern)
	if err != nil {
		return nil, false
	}

	matching := maps.Clone(s.queues)
	maps.DeleteFunc(matching, func(name string, _ *queue) bool { return !wanted.MatchString(name) })

	return jsonObject{
		"items": describeAll(matching, s.describeQueue), "filtered_count": len(matching), "total_count": len(s.queues),
	}, true
}
