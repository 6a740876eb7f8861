package main

// counts are the documented figures that are the same on every machine. The figures step holds
// them. Tests assert the paths that must not allocate at all.
func counts() []figure {
	const history = "BenchmarkHistory/demo"
	return []figure{
		{"BenchmarkMemory", "heap-B/msg", atMost, 664, "heap bytes per message", []string{"encoded-B/msg"}},
		{"BenchmarkMemory", "objects", atMost, 750, "heap objects for a million messages", nil},
		{"BenchmarkMemory", "allocs/op", atMost, 50_000, "allocations while a million messages are stored", nil},
		{history, "disk-share", atMost, 0.21, "size on disk over encoded size", []string{"encoded-B/msg"}},
		{history, "needle-read", atMost, 0.01, "share of a history read to find a message id", nil},
		{history, "panels-read", atMost, 0.02, "share read for a filter's total, histogram and names", nil},
	}
}

// timings are the times and ratios that -bench prints.
func timings() []figure {
	const (
		peers   = "BenchmarkPeers/mix"
		ingest  = "BenchmarkIngestPeers/bodies=1KiB"
		columns = "BenchmarkColumns/"
		opening = "BenchmarkOpenMessage/"
	)
	units := func(names ...string) []string { return names }
	scan := units("ms", "plain-ms")
	calm := units("calm-p95-ms")
	paints := units("ms", "then-ms")
	cpu := units("cpu-s/move", "cpu-s/dry-run")
	return []figure{
		{peers, "lookup-x", atLeast, 75, "lookup, speed over amqp091-go", units("ns/lookup", "ns/amqp091-go")},
		{peers, "valid-x", atLeast, 55, "validation, speed over amqp091-go", units("ns/valid", "ns/amqp091-go")},
		{peers, "project3/lookup", atMost, 1.4, "time for three keys over one", units("ns/project3", "ns/lookup")},
		{peers, "lookup/hard-coded", atMost, 1.15, "dialect tables over fixed tags", units("ns/lookup", "ns/hard-coded")},
		{"BenchmarkScale/idle", "count-tenant-x", atLeast, 40, "count, speed over decoding", units("ms/count-tenant")},
		{"BenchmarkScale/ingesting", "ingest-share", atLeast, 0.8, "ingest rate kept while filters run", nil},
		{
			ingest, "archive-x", atLeast, 2.5, "socket to archive, rate over amqp091-go",
			units("msgs/s-archive", "msgs/s-amqp091-go"),
		},
		{
			ingest, "headers-only-x", atLeast, 5, "the same without bodies",
			units("msgs/s-headers-only", "msgs/s-amqp091-go"),
		},
		{"BenchmarkSaturated", "ingest-x", atLeast, 1, "both cores busy: ingest over release 2abac08's", units("msgs/s")},
		{"BenchmarkSaturated", "answers-x", atLeast, 1, "the same for responses", nil},
		{"BenchmarkBacklogScan", "scan/discard", atMost, 1.1, "scan of 100,000, time over a consumer's", units("s/scan", "s/discard")},
		{"BenchmarkBacklogScan", "s/first-rows", atMost, 1, "seconds until its first rows", nil},
		{"BenchmarkQueryCount", "query-x", atLeast, 4, "query --count, speed over Get messages and jq", units("s/query", "s/get-jq")},
		{"BenchmarkQueryCount", "peak-MiB", atMost, 64, "its peak RSS for 100,000 messages", nil},
		{"BenchmarkQueryCount", "bare-over-read", atMost, 0.1, "a bare count of them, time over a read", units("s/bare-count")},
		{"BenchmarkBodyField", "field-x", atLeast, 10, "count by a body field, speed over jq", units("s/field", "s/jq")},
		{"BenchmarkReadAll", "read/discard", atMost, 1.3, "30 dead-letter queues, time over a consumer's", units("s/read", "s/discard")},
		{"BenchmarkOverview", "overview/list", atMost, 1.5, "overview of 5,000 queues and 50,000 bindings, time over the API's lists", units("s/overview", "s/list")},
		{"BenchmarkRoute/direct", "ns/op", atMost, 1e6, "one route among 50,000 direct bindings", nil},
		{"BenchmarkRoute/topic", "ns/op", atMost, 1e6, "one route among 50,000 topic bindings", nil},
		{"BenchmarkRoute/headers", "ns/op", atMost, 1e6, "one route among 50,000 headers bindings", nil},
		{"BenchmarkCauses", "group/deliver", atMost, 0.5, "grouping by cause, time over delivery", units("s/group", "s/deliver")},
		{"BenchmarkExplanations", "explain/deliver", atMost, 0.5, "explaining, time over delivery", units("s/explain", "s/deliver")},
		{"BenchmarkExplanations", "reload/deliver", atMost, 0.05, "the same again", units("s/reload")},
		{"BenchmarkExplanations", "peak-MiB", atMost, 96, "peak RSS of query --failures", nil},
		{"BenchmarkCausePage", "now/then", atMost, 1.3, "the page of a cause of 100,000, time over release abe6269's", units("s/page", "peak-MiB")},
		{"BenchmarkBodiesOnACausePage", "now/then", atMost, 1.3, "the same with JSON bodies of 1 KB, time over release c38b438's", units("s/page", "peak-MiB")},
		{"BenchmarkMove", "move/shovel", atLeast, 0.6, "move, rate over a shovel's", units("msgs/s-move", "msgs/s-shovel", "peak-MiB")},
		{"BenchmarkActionCost", "move-cpu/then", atMost, 0.4, "move of dead letters, CPU over release abe6269's", units("move-cpu-s", "move-s", "shovel-s")},
		{"BenchmarkActionCost", "redrive-cpu/then", atMost, 0.4, "the same for a redrive", units("redrive-cpu-s")},
		{"BenchmarkActionCost", "redrive/then", atMost, 0.8, "its time over that release's", units("redrive-s", "shovel-s")},
		{"BenchmarkRoundTrips/redrive-12", "trips", atMost, 320, "round trips to redrive 12 queues of 20", nil},
		{"BenchmarkRoundTrips/redrive-12", "connections", atMost, 3, "its connections", nil},
		{"BenchmarkRoundTrips/query-12", "trips", atMost, 80, "round trips to query them", nil},
		{"BenchmarkRoundTrips/move-one", "trips", atMost, 70, "round trips to move one of 10,000", nil},
		{"BenchmarkRoundTrips/distinct-keys", "trips", atMost, 80, "round trips to redrive 500 with distinct keys", nil},
		{"BenchmarkRoundTrips/keys-without-api", "trips", atMost, 80, "the same without the management API", nil},
		{"BenchmarkMixedRoutes/loopback", "mixed/one", atMost, 1.5, "redrive over alternating routes, time over one route", units("s/mixed", "s/one")},
		{"BenchmarkMixedRoutes/30ms", "mixed/one", atMost, 1.5, "the same at a round trip of 30 ms", units("s/mixed", "s/one")},
		{"BenchmarkPublishTo", "to/exchange", atLeast, 0.8, "publish --to, rate over publish --exchange", units("to-msgs/s", "exchange-msgs/s")},
		{"BenchmarkScattered/classic", "move/dry-run", atMost, 3, "broker CPU for a fifth, over a dry run", cpu},
		{"BenchmarkScattered/quorum", "move/dry-run", atMost, 3, "the same on a quorum queue", cpu},
		{"BenchmarkScattered/quorum-channels", "move/dry-run", atMost, 3, "the same with --channels 204", cpu},
		{columns + "count", "columns-x", atLeast, 50, "count by index, speed over a scan", scan},
		{columns + "needle", "columns-x", atLeast, 500, "message id by index, speed over a scan", scan},
		{columns + "header-needle", "columns-x", atLeast, 500, "header value by index, speed over a scan", scan},
		{columns + "facet", "columns-x", atLeast, 40, "values of a header by index, speed over a scan", scan},
		{columns + "needle", "first/plain", atMost, 1.3, "building an index over a scan", units("first-ms", "plain-ms")},
		{columns + "ingest", "ingest-share", atLeast, 0.97, "ingest rate with indexes over without", nil},
		{"BenchmarkSidebar/none-open", "now/then", atMost, 1.1, "a filtered page with no open header, time over release 84886e1's", paints},
		{"BenchmarkSidebar/few-values", "now/then", atMost, 1.2, "an open header with three values, likewise", paints},
		{"BenchmarkSidebar/search", "now/then", atMost, 2, "a search among unique values, time over that release's open header", paints},
		{"BenchmarkSidebar/range", "now/then", atMost, 2, "a range, likewise", paints},
		{"BenchmarkSidebar/unique-range", "now/then", atMost, 2, "a range of unique numbers, likewise", paints},
		{"BenchmarkSidebar/nested", "now/then", atMost, 2, "a table with an open field, likewise", paints},
		{"BenchmarkSidebar/array", "now/then", atMost, 2, "the fields of an array of tables, likewise", paints},
		{"BenchmarkSidebar/nested-array", "now/then", atMost, 2, "an array of tables with an open field, likewise", paints},
		{"BenchmarkBodySection/closed", "now/then", atMost, 1.1, "a page with Body closed, time over release 20fe613's", paints},
		{"BenchmarkBodySection/open", "now/then", atMost, 2, "with Body open, over that same page", paints},
		{"BenchmarkBodySection/closed-filtered", "now/then", atMost, 1.1, "a filtered page with Body closed, likewise", paints},
		{"BenchmarkBodySection/open-filtered", "now/then", atMost, 2, "a filtered page with Body open, likewise", paints},
		{"BenchmarkBodySection/field", "now/then", atMost, 1.1, "the values of a body's field, likewise", paints},
		{"BenchmarkBodySection/field-in-its-object", "now/then", atMost, 2, "with Body and its object open too, over the field alone", paints},
		{"BenchmarkBodySection/field-in-its-object", "peak-MiB", atMost, 601, "peak RSS after all of these, with --memory 384MiB", paints},
		{"BenchmarkLink", "now/then", atMost, 1.1, "a link into a history of a million, time over release abe6269's", units("link-ms")},
		{"BenchmarkLink", "ingest-x", atLeast, 0.9, "draining into that history, rate over that release's", nil},
		{"BenchmarkTick", "tick/load", atMost, 1.2, "a tick in the sidebar, time over a load of its page", units("tick-ms", "load-ms")},
		{opening + "json-1KiB", "now/then", atMost, 1.5, "opening 1 KiB of JSON, time over release 694f3ea's", paints},
		{opening + "text-1KiB", "now/then", atMost, 1.5, "opening 1 KiB of text, time over release 694f3ea's", paints},
		{opening + "binary-1KiB", "now/then", atMost, 1.5, "opening 1 KiB of bytes, time over release 694f3ea's", paints},
		{opening + "json-64KiB", "now/then", atMost, 1.5, "opening 64 KiB of JSON, time over release 694f3ea's", paints},
		{opening + "text-64KiB", "now/then", atMost, 1.5, "opening 64 KiB of text, time over release 694f3ea's", paints},
		{opening + "binary-64KiB", "now/then", atMost, 1.5, "opening 64 KiB of bytes, time over release 694f3ea's", paints},
		{"BenchmarkSearchFrequentBytes/time", "text/word", atMost, 3, "search for a time in 64 KiB bodies, time over a word", units("ms/text", "ms/word")},
		{"BenchmarkHints/absent", "hint-share", atMost, 0.2, "uncached hints, time over a filtered page", units("hints-ms", "page-ms")},
		{"BenchmarkHints/mistake", "hint-share", atMost, 0.2, "the same with a mistake to explain", units("hints-ms", "page-ms")},
		{"BenchmarkFilteredPage/value", "filter-x", atMost, 2.6, "filtered page over unfiltered", units("ms")},
		{
			"BenchmarkHistory/demo", "disk-share", atMost, 0.25, "size of a history over encoded size",
			units("msgs/s", "needle-ms", "count-ms"),
		},
		{"BenchmarkFilteredPage/value", "page/json", atMost, 12, "filtered page through HTTP over unfiltered JSON", units("http-ms", "json-ms")},
		{"BenchmarkFilteredPage/facet", "page/json", atMost, 12, "the same with a header's values", units("http-ms", "json-ms")},
		{"BenchmarkFilteredPage/absent", "ms", atMost, 1, "no match among a million through the API, in ms", nil},
		{"BenchmarkIndex", "write-share", atLeast, 0.9, "write rate of a history with an index over without", units("headers-B/msg", "bodies-B/msg")},
		{"BenchmarkPageOfSeveral/newest/64", "sources-x", atMost, 2, "page of 64 sources over one", units("ns/op")},
		{
			"BenchmarkSources", "sources-x", atMost, 1.3, "CPU per message of 64 queues over one",
			units("cpu-ns/message", "cpu-ns/message-of-one"),
		},
		{
			"BenchmarkNodeCPU", "cpu-ratio", atMost, 0.5, "CPU per message from RabbitMQ over amqp091-go",
			units("cpu-ns/message", "cpu-ns/message-amqp091-go"),
		},
		{
			"BenchmarkNodeLargeBodies", "cpu-ratio", atMost, 1, "the same with bodies of 1 MiB",
			units("cpu-ns/message", "cpu-ns/message-amqp091-go"),
		},
		{"BenchmarkQueueCopy", "missed", atMost, 0, "messages that the copy of a flooded queue misses", units("msgs/s")},
		{"BenchmarkQueueCopy", "broker-ratio", atMost, 1.1, "broker CPU with a copy over a bare consumer", units("broker-ns/message")},
		{
			"BenchmarkQueueCopy", "cpu-ratio", atMost, 0.5, "CPU per copied message over amqp091-go",
			units("cpu-ns/message", "cpu-ns/message-amqp091-go"),
		},
		{"BenchmarkLiveLatency/copy", "p95-ms", atMost, 200, "publish to the flat feed for a copy, in ms", units("page-p95-ms", "worker-p95-ms", "msgs/s")},
		{"BenchmarkLiveLatency/trace", "p95-ms", atMost, 200, "the same for a trace", units("page-p95-ms", "worker-p95-ms", "msgs/s")},
		{"BenchmarkReread/statistics", "max-ms", atMost, 1000, "publish to the page for an unused queue of 1,000 that is reread", units("median-ms")},
		{"BenchmarkReread/statistics", "broker-cores", atMost, 0.1, "broker cores meanwhile", units("broker-cores-alone")},
		{"BenchmarkReread/no-statistics", "max-ms", atMost, 1000, "that queue without statistics, in ms", units("median-ms")},
		{"BenchmarkReread/no-statistics", "broker-cores", atMost, 0.1, "broker cores meanwhile", units("broker-cores-alone")},
		{
			"BenchmarkThroughput", "relay/plain", atLeast, 0.9, "relay throughput over a plain proxy",
			units("msgs/s-relay", "msgs/s-plain"),
		},
		{"BenchmarkLatency", "µs-added", atMost, 50, "µs that the relay adds", units("µs-relay", "µs-direct")},

		{"TestNodeFirstMessage", "median-ms", atMost, 1000, "publish to row after the first message, in the slowest set-up of the tutorials", nil},
		{"TestSiege/memory", "page-p95-ms", atMost, 200, "page time under overload", calm},
		{"TestSiege/memory", "ingest-share", atLeast, 0.9, "ingest rate kept under overload", nil},
		{"TestSiege/history", "page-p95-ms", atMost, 200, "page time under overload, with a history", calm},
		{"TestSiege/history", "ingest-share", atLeast, 0.9, "ingest rate kept, with a history", nil},
		{"TestLiveFlood", "key-p95-ms", atMost, 3000, "key press to paint at 2,000 messages/s", nil},
		{"TestLiveFlood", "ingest-share", atLeast, 0.8, "ingest rate kept with an open tab", nil},
		{"TestCrowd", "page/alone", atMost, 2, "page time with 300 live feeds over none", units("page-ms", "alone-ms")},
		{"TestCrowd", "close-seconds", atMost, 5, "closing 300 live feeds", nil},
		{"TestPeersThatNeverRead", "seconds", atMost, 5, "longest wait beside 100 stalled feeds", nil},
		{"TestSlowloris", "seconds", atMost, 2, "slowest page beside 300 slow clients", nil},
		{"TestFilterAbuse", "seconds", atMost, 3, "slowest response to an abusive filter", nil},
		{"TestConcurrentScans", "seconds", atMost, 5, "slowest response during 100 scans", nil},
		{"TestHostileTablesAreCheap", "seconds", atMost, 20, "reading the worst table", nil},
		{"TestManyErrorsAreCheap", "seconds", atMost, 20, "printing a table with 100,000 errors", nil},
		{"TestRepeatedNamesAreCheap", "seconds", atMost, 10, "tree of a million repeated names", nil},
	}
}

// soakTimings are reported by tests with the build tag soak.
func soakTimings() []figure {
	return []figure{
		{"TestLiveFloodForAMinute", "key-p95-ms", atMost, 200, "key press to paint at 5,000 messages/s", nil},
		{"TestKeysAmongAMillion", "key-p95-ms", atMost, 500, "key press to paint among a million messages", nil},
		{"TestCrowdOf5000", "page/alone", atMost, 1.1, "page time with 5,000 live feeds over none", []string{"alone-ms"}},
	}
}

// brokerCostTimings compare the jobs of a user whose queue is read with basic.get with an administrator's.
func brokerCostTimings() (figures []figure) {
	cpu := []string{"cpu-s/user", "cpu-s/admin"}
	for _, job := range []string{"query", "export", "page", "dry-run", "redrive", "delete"} {
		name := "BenchmarkBrokerCost/" + job
		figures = append(figures,
			figure{name + "-2000", "s/whole", atMost, 2, job + " of 2,000 without configure and the API: seconds until the queue is whole", cpu},
			figure{name + "-20000", "s/whole", atMost, 2, "the same for 20,000", nil},
			figure{name + "-20000", "user/admin", atMost, 3, "the broker's CPU time for that, over an administrator's", cpu},
		)
	}
	return figures
}
