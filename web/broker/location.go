package broker

// Location returns the nodes (host:port) and the virtual host that URL names. Neither the result
// nor the error contains the login.
func (cfg *Config) Location() (nodes []string, vhost string, err error) {
	e, err := newEndpoint(*cfg)
	if err != nil {
		return nil, "", err
	}
	for _, n := range e.nodes {
		nodes = append(nodes, n.address())
	}
	return nodes, e.vhost, nil
}
