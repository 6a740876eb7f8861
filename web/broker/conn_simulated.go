package broker

import "github.com/headerglass/headerglass/web/internal/capability"

// simulatedNetwork returns nil, except in internal/simulation.
func (cfg *Config) simulatedNetwork() capability.SimulatedNetwork {
	if cfg.Logger == nil {
		return nil
	}
	simulated, _ := cfg.Logger.Handler().(capability.SimulatedNetwork)
	return simulated
}

func newSimulated(cfg Config, network capability.Network) (*Consumer, error) {
	cfg.Logger = nil
	cfg.ungathered = true
	cfg.random = network.Random
	c, err := New(cfg)
	if err != nil {
		return nil, err
	}

	c.dialer.Reach = network.Dial
	if api := c.api(); api != nil {
		api.HTTP.Transport = network.Management
	}
	return c, nil
}
