package broker

import "github.com/headerglass/headerglass/web/broker/internal/testhook"

func init() { testhook.NewConsumer = newSimulatedConsumer }

func newSimulatedConsumer(config any, env testhook.Environment) (any, error) {
	cfg := config.(Config)
	cfg.ungathered = true
	cfg.random = env.Random
	c, err := New(cfg)
	if err != nil {
		return nil, err
	}

	c.dialer.Reach = env.Dial
	if api := c.api(); api != nil {
		api.HTTP.Transport = env.Management
	}
	return c, nil
}
