package broker

import (
	"context"

	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// failedRequestContext marks the log record of a failed request to the management API. An attribute would be printed.
type failedRequestContext struct{ context.Context }

// ManagementRequestFailed is the method that typoLog in cmd/headerglass looks for.
func (failedRequestContext) ManagementRequestFailed() {}

// managementLogContext returns the context with which to log err.
func managementLogContext(err error) context.Context {
	if management.IsRequestFailure(err) {
		return failedRequestContext{context.Background()}
	}
	return context.Background()
}
