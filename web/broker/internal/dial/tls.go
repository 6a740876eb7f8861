package dial

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"

	"github.com/headerglass/headerglass/fieldtable/spelled"
)

// certified is the name that the certificate of the node must have.
func (d *Dialer) certified() string { return cmp.Or(d.serverName, d.host()) }

// tlsConfig is that of a connection to the node.
func (d *Dialer) tlsConfig() (*tls.Config, error) {
	t, err := d.tlsFiles()
	switch {
	case err != nil:
	case d.unnamed:
		t.ServerName = ""
		verifyAs(t, x509.VerifyOptions{Roots: t.RootCAs})
	case t.ServerName == "" || d.serverName != "":
		t.ServerName = d.certified()
	}
	return t, err
}

// tlsFiles reads the files anew, so that a renewed certificate is used from the next connection
// on.
func (d *Dialer) tlsFiles() (*tls.Config, error) {
	t := &tls.Config{MinVersion: tls.VersionTLS12}
	if d.caFile != "" {
		pem, err := spelled.ReadPEM(d.caFile)
		if err != nil {
			return nil, fmt.Errorf("the CA file cannot be read: %w", err)
		}
		t.RootCAs = x509.NewCertPool()
		if !t.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("the CA file %s contains no PEM certificate; convert a binary one with: openssl x509 -inform der -in FILE", d.caFile)
		}
	}
	if d.certFile != "" {
		pair, err := spelled.KeyPair(d.certFile, d.keyFile)
		if err != nil {
			return nil, fmt.Errorf("the client certificate cannot be used: %w", err)
		}
		t.Certificates = []tls.Certificate{pair}
	}
	return t, nil
}

// IsCertificateError reports whether a TLS server has answered, but one side has refused the other.
func IsCertificateError(err error) bool {
	_, unverified := errors.AsType[*tls.CertificateVerificationError](err)
	_, refused := remoteAlert(err)
	return unverified || refused
}

// tlsRemedy returns what would make a refused certificate acceptable, or "".
func (d *Dialer) tlsRemedy(err error) string {
	if _, ok := errors.AsType[x509.UnknownAuthorityError](err); ok {
		return d.cfg.Remedies.CAFile
	}

	mismatch, ok := errors.AsType[x509.HostnameError](err)
	switch {
	case !ok:
		return ""
	case len(mismatch.Certificate.DNSNames)+len(mismatch.Certificate.IPAddresses) == 0:
		return "to accept any certificate of its authority, add ?server_name_indication=disable to the AMQP URL"
	}
	return d.cfg.Remedies.ServerName
}

// verifyAs makes t accept a certificate that passes any of the checks.
func verifyAs(t *tls.Config, checks ...x509.VerifyOptions) {
	if t.InsecureSkipVerify {
		return
	}
	t.InsecureSkipVerify = true // #nosec G402 -- VerifyConnection takes its place
	t.VerifyConnection = func(state tls.ConnectionState) (err error) {
		if len(state.PeerCertificates) == 0 {
			return errors.New("the server has sent no certificate")
		}

		intermediates := x509.NewCertPool()
		for _, c := range state.PeerCertificates[1:] {
			intermediates.AddCert(c)
		}

		for _, options := range checks {
			options.Intermediates = intermediates
			if _, err = state.PeerCertificates[0].Verify(options); err == nil {
				return nil
			}
		}
		return &tls.CertificateVerificationError{UnverifiedCertificates: state.PeerCertificates, Err: err}
	}
}
