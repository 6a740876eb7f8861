package crossing

import "testing"

func TestOurPortAndVHostAreLocalOnlyToOurCluster(t *testing.T) {
	t.Parallel()
	root := Here{Nodes: "a:5673,b:5674", Cluster: "it's ours", VHost: "/"}
	shop := Here{Nodes: "a:5672", Cluster: "it's ours", VHost: "shop.eu"}

	for _, c := range []struct {
		here                    Here
		by, source, destination string
		elsewhere               bool
	}{
		{root, "it's ours", "amqp://", "amqp://localhost:5673", false},
		{root, "it's ours", "amqp://127.0.0.1:5674/%2F", "amqp://", false},
		{root, "theirs", "amqp://", "amqp://localhost", false},
		{root, "theirs", "amqp://", "amqp://localhost:5673", true},
		{root, "it's ours", "amqp://localhost:5999", "amqp://", true},
		{root, "it's ours", "amqp://", "amqp://a:5673", true}, // two sites may have one name
		{shop, "it's ours", "amqp:///shop.eu", "amqp://localhost/shop.eu", false},
		{shop, "it's ours", "amqp:///shop-eu", "amqp://localhost/shop.eu", true},
		{shop, "it's ours", "amqp://", "amqp:///shop.eu", true},
	} {
		link := hop(shovelHeader, "dest-queue", "dlq", "shovelled-by", c.by, "src-uri", c.source, "dest-uri", c.destination)
		if got := NewJudge(nil, c.here).Of(inDLQ(t, "", link, rejectedAfter("shop"))) != nil; got != c.elsewhere {
			t.Errorf("%+v: failed elsewhere is %t", c, got)
		}
	}
}
