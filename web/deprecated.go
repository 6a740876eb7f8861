package web

import (
	"crypto/tls"
	"log/slog"
	"time"

	"github.com/headerglass/headerglass/web/access"
)

// Auth decides who may log in.
//
// Deprecated: Use [access.Guard].
type Auth = access.Guard

// AuthConfig configures an Auth.
//
// Deprecated: Use [access.Config].
type AuthConfig = access.Config

// NewAuth reads the files of cfg. The result goes into Config.Guard.
//
// Deprecated: Use [access.New].
func NewAuth(cfg AuthConfig) (*Auth, error) { return access.New(cfg) }

// TLSConfig serves a certificate that is read again when its files change. logger may be nil.
//
// Deprecated: Use [access.TLSConfig].
func TLSConfig(certFile, keyFile string, logger *slog.Logger) (*tls.Config, error) {
	if logger == nil {
		logger = slog.New(slog.DiscardHandler)
	}
	return access.TLSConfig(certFile, keyFile, logger, time.Now)
}
