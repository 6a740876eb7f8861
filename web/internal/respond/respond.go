// Package respond sends HTTP responses within the server's memory budget: buffered whole before
// they are sent, or streamed while they are made.
package respond

import (
	"errors"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/headerglass/headerglass/web/budget"
)

// Handler serves a route. Until it has written anything it may return an error, which becomes a
// status and a sentence.
type Handler = func(w http.ResponseWriter, r *http.Request) error

// Responder buffers and streams responses. It is safe for concurrent use.
type Responder struct {
	Budget *budget.Budget
	// Pages limits how many buffered responses are made at once, and Long how many slow ones, such
	// as exports.
	Pages, Long *budget.Limiter
	Logger      *slog.Logger
	// Stall is how long a streamed response waits for the client to read more.
	Stall time.Duration
	// MaxUpload is the most bytes of a request body that are read ahead.
	MaxUpload int64
	// Fail writes the response for an error.
	Fail func(w http.ResponseWriter, r *http.Request, err error)

	compressors sync.Pool // of *gzip.Writer
}

// ErrOvertaken ends a streamed response whose messages were evicted before they were written. What
// was written so far is flushed before the connection is cut.
var ErrOvertaken = errors.New("web: messages were evicted before they were exported")

// AcceptsGzip reports whether the client accepts a response compressed with gzip.
func AcceptsGzip(r *http.Request) bool {
	for _, v := range r.Header.Values("Accept-Encoding") {
		for coding := range strings.SplitSeq(v, ",") {
			name, q, _ := strings.Cut(strings.TrimSpace(coding), ";")
			if strings.EqualFold(strings.TrimSpace(name), "gzip") {
				q = strings.TrimPrefix(strings.ReplaceAll(q, " ", ""), "q=")
				weight, err := strconv.ParseFloat(q, 64)
				return err != nil || weight > 0
			}
		}
	}
	return false
}
