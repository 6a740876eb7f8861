package dial

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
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
		verifyAs(t, "")
	case t.ServerName == "" || d.serverName != "":
		t.ServerName = d.certified()
	}
	return t, err
}

// tlsFiles reads the files anew, so that a renewed certificate is used from the next connection
// on.
func (d *Dialer) tlsFiles() (*tls.Config, error) {
	t := &tls.Config{MinVersion: tls.VersionTLS12}
	if d.base != nil {
		t = d.base.Clone()
	}
	if d.caFile != "" {
		pem, err := os.ReadFile(d.caFile) // #nosec G304 -- the user names the file
		if err != nil {
			return nil, fmt.Errorf("the CA file cannot be read: %w", err)
		}
		t.RootCAs = x509.NewCertPool()
		if !t.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("the CA file %s contains no PEM certificate", d.caFile)
		}
	}
	if d.certFile != "" {
		pair, err := tls.LoadX509KeyPair(d.certFile, d.keyFile)
		if err != nil {
			return nil, fmt.Errorf("the client certificate cannot be used: %w", err)
		}
		t.Certificates = []tls.Certificate{pair}
	}
	return t, nil
}

// verifyAs makes t accept a certificate of its roots that is for any of the names. "" stands for every name.
func verifyAs(t *tls.Config, names ...string) {
	if t.InsecureSkipVerify {
		return
	}
	t.InsecureSkipVerify = true // #nosec G402 -- VerifyConnection takes its place
	t.VerifyConnection = func(state tls.ConnectionState) (err error) {
		if len(state.PeerCertificates) == 0 {
			return errors.New("the server has sent no certificate")
		}
		options := x509.VerifyOptions{Roots: t.RootCAs, Intermediates: x509.NewCertPool()}
		for _, c := range state.PeerCertificates[1:] {
			options.Intermediates.AddCert(c)
		}
		for _, options.DNSName = range names {
			if _, err = state.PeerCertificates[0].Verify(options); err == nil {
				break
			}
		}
		return err
	}
}
