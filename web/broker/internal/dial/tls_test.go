package dial

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/web/selfsigned"
)

func saveFile(t *testing.T, content string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "saved.pem")
	must(t, os.WriteFile(name, []byte(content), 0o600))
	return name
}

func TestPEMFilesAsPeopleSaveThem(t *testing.T) {
	first, second := selfsigned.New(t, 1, "a"), selfsigned.New(t, 2, "b")
	want := x509.NewCertPool()
	want.AppendCertsFromPEM(first.Cert)
	want.AppendCertsFromPEM(second.Cert)

	for name, save := range map[string]func(string) string{
		"byte order mark":  func(s string) string { return "\ufeff" + s },
		"UTF-16":           func(s string) string { return "\xff\xfe" + strings.Join(strings.Split(s, ""), "\x00") + "\x00" },
		"indented":         func(s string) string { return "  " + strings.ReplaceAll(s, "\n", "\r\n  ") },
		"no last line end": strings.TrimSpace,
	} {
		t.Run(name, func(t *testing.T) {
			cfg, err := newTestDialer(t, Config{
				URL:      "amqps://h",
				CAFile:   saveFile(t, save(string(first.Cert))+save(string(second.Cert))),
				CertFile: saveFile(t, save(string(first.Cert))),
				KeyFile:  saveFile(t, save(string(first.Key))),
			}).tlsFiles()
			must(t, err)

			if !cfg.RootCAs.Equal(want) {
				t.Error("one of two joined authorities is missing")
			}
		})
	}
}

func TestUnusableKeySaysWhy(t *testing.T) {
	certFile := saveFile(t, string(selfsigned.New(t, 1, "a").Cert))
	legacy := &pem.Block{Type: "RSA PRIVATE KEY", Headers: map[string]string{"Proc-Type": "4,ENCRYPTED"}}

	for key, want := range map[string]string{
		string(pem.EncodeToMemory(&pem.Block{Type: "ENCRYPTED PRIVATE KEY"})): "is encrypted",
		string(pem.EncodeToMemory(legacy)):                                    "is encrypted",
		"\x30\x82\x01":                                                        "not a PEM file",
	} {
		_, err := New(Config{URL: "amqps://h", CertFile: certFile, KeyFile: saveFile(t, key)})
		wantFailure(t, key, fmt.Sprint(err), want)
	}
}
