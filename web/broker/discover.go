package broker

import (
	"context"
	"errors"

	"github.com/headerglass/headerglass/web/broker/internal/dial"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// FindManagement looks for RabbitMQ's or LavinMQ's management API on the host of cfg.URL, and returns its URL. It
// sends the AMQP login only to a port that has answered as that API does, and over TLS for amqps.
// It uses no HTTP proxy; nor does a Config that has the result as its ManagementURL, if SeekManagement is set.
// If no API is found, the error gives the reason in words meant for users.
func FindManagement(ctx context.Context, cfg Config) (string, error) {
	cfg.ManagementURL = ""
	settings, err := cfg.connection()
	if err == nil {
		_, err = dial.New(settings)
	}
	if err != nil {
		return "", configError(err)
	}

	found, err := management.Find(ctx, settings, cfg.NamesVHost())
	if e, ok := errors.AsType[management.UnconnectedError](err); ok {
		return "", errorOf(e.Failure)
	}
	return found, err
}

// IsManagementPort reports whether a management API answers at the host and port of cfg.URL. It sends no login.
func IsManagementPort(ctx context.Context, cfg Config) bool {
	d, err := newDialer(cfg)
	return err == nil && management.AnswersAt(ctx, d)
}

// CheckLogin connects to the broker, opens the virtual host, and disconnects. Its error is an [*Error].
func CheckLogin(ctx context.Context, cfg Config) error {
	_, _, end, err := dialBriefly(ctx, cfg)
	if err == nil {
		end()
	}
	return err
}
