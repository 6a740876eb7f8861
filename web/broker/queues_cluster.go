package broker

import "context"

// Cluster returns the name with which the broker greets, as the journal records it. The management API can tell another
// node's. The name is empty if the broker tells none.
func (l *Lister) Cluster(ctx context.Context) (string, error) {
	d, err := newDialer(l.cfg) // its own, since failover changes one
	if err != nil {
		return "", err
	}

	conn, raw, failed := d.DialAny(ctx, nil)
	switch {
	case failed != nil && failed.Cluster != "": // the user may have only other virtual hosts than the URL's
		return failed.Cluster, nil
	case failed != nil:
		return "", errorOf(failed)
	}

	ctx, cancel := context.WithTimeout(ctx, d.Timeout())
	defer cancel()
	context.AfterFunc(ctx, func() { _ = raw.Close() })

	name := text(conn.Properties, "cluster_name")
	_ = conn.Close() // the name is known
	return name, nil
}
