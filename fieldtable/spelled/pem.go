package spelled

import (
	"bytes"
	"crypto/tls"
	"fmt"
)

const maxPEMMiB = 16

// ReadPEM returns a file of certificates or keys as encoding/pem needs it. That package silently skips a block
// that is indented, or that follows a byte order mark or another block on the same line, as in joined files.
func ReadPEM(name string) ([]byte, error) {
	text, err := ReadFile(name, maxPEMMiB)
	if err != nil {
		return nil, err
	}
	text = bytes.ReplaceAll(text, []byte("-----BEGIN"), []byte("\n-----BEGIN"))

	var clean []byte
	for line := range bytes.FieldsFuncSeq(text, func(r rune) bool { return r == '\n' || r == '\r' }) {
		words := bytes.FieldsFunc(line, isBlank)
		clean = append(clean, bytes.Join(words, []byte(" "))...)
		clean = append(clean, '\n')
	}
	return clean, nil
}

// KeyPair is [tls.LoadX509KeyPair] over [ReadPEM]. Its error says how to convert a key that cannot be used.
func KeyPair(certFile, keyFile string) (tls.Certificate, error) {
	cert, err := ReadPEM(certFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	key, err := ReadPEM(keyFile)
	if err != nil {
		return tls.Certificate{}, err
	}

	pair, err := tls.X509KeyPair(cert, key)
	switch {
	case err == nil:
	case bytes.Contains(key, []byte("BEGIN ENCRYPTED")), bytes.Contains(key, []byte("4,ENCRYPTED")):
		err = fmt.Errorf("the key in %s is encrypted; decrypt it with: openssl pkey -in FILE -out plain.key", keyFile)
	case !bytes.Contains(key, []byte("-----BEGIN")):
		err = fmt.Errorf("%s is not a PEM file; convert a .p12 or .pfx file with: openssl pkcs12 -nodes -in FILE -out plain.pem", keyFile)
	}
	return pair, err
}
