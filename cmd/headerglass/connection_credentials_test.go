package main

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/eventually"
)

// user creates a user, with or without access to the virtual host, and returns the broker's URL for it.
func (a *actingOn) user(name, password, tags string, access bool) string {
	name = a.vhost + name
	a.node.Do(a.t, http.MethodPut, "users/"+name, map[string]string{"password": password, "tags": tags})
	if access {
		a.node.Do(a.t, http.MethodPut, "permissions/"+a.vhost+"/"+name, map[string]string{"configure": ".*", "write": ".*", "read": ".*"})
	}
	u, _ := url.Parse(a.url)
	u.User = url.UserPassword(name, password)
	return u.String()
}

func TestNodeRotatedCredentialsAreRead(t *testing.T) {
	testtier.Journey(t)
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.put("", "q", 0, 1)
	file := writeFile(t, filepath.Join(t.TempDir(), "amqp"), a.user("-first", "first-password", "management", true))
	site, end := startPicking(t, "--amqp", "@"+file, "--queue", "q", "--management", a.management)
	defer end()
	sourcesWhen(t, site, "it is read", func(s checkedSource) bool { return s.Stored == 1 })
	a.node.Do(t, http.MethodDelete, "users/"+a.vhost+"-first", nil) // which closes its connections
	sourcesWhen(t, site, "the login fails", func(s checkedSource) bool { return strings.Contains(s.Error, "refused the login") })
	writeFile(t, file, a.user("-second", "second-password", "management", true)+"\n")
	a.put("", "q", 1, 2)
	sourcesWhen(t, site, "it is read again", func(s checkedSource) bool { return s.Stored == 2 })
	get(t, site+"/queues", http.StatusOK)
}

func TestNodeManagementRefusalsAreToldApart(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	right := a.user("-ann", "password", "management", true)
	for want, address := range map[string]string{
		"wrong user name or password": strings.Replace(right, ":password@", ":other@", 1),
		"needs the tag management":    a.user("-bob", "password", "", true),
		`vhost "` + a.vhost + `"`:     a.user("-cy", "password", "management", false),
		`vhost "` + a.vhost + `-not"`: right + "-not",
	} {
		l, err := broker.NewLister(broker.Config{URL: address, ManagementURL: a.management})
		noError(t, err)
		if _, err := l.List(t.Context(), ""); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

func TestNodeManagementUsesTheTLSFiles(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	dir, ca := t.TempDir(), a.node.CA
	serverCert, serverKey, err := ca.Issue(dir, "api", "api", "127.0.0.1")
	noError(t, err)
	clientCert, clientKey, err := ca.Issue(dir, "client", "client")
	noError(t, err)
	pair, err := tls.LoadX509KeyPair(serverCert, serverKey)
	noError(t, err)
	target, _ := url.Parse(a.management)
	api, roots := httptest.NewUnstartedServer(httputil.NewSingleHostReverseProxy(target)), x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(read(t, ca.File(dir))))
	api.TLS = &tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: roots}
	api.Config.ErrorLog = log.New(t.Output(), "", 0)
	api.StartTLS()
	defer api.Close()
	for _, tt := range []struct {
		cfg   broker.Config
		works bool
	}{
		{broker.Config{URL: a.url, CAFile: ca.File(dir), CertFile: clientCert, KeyFile: clientKey}, true},
		{broker.Config{URL: a.node.TLSURL("localhost", a.vhost), CAFile: ca.File(dir), CertFile: clientCert, KeyFile: clientKey}, true},
		{broker.Config{URL: a.url, CAFile: ca.File(dir)}, false},
		{broker.Config{URL: a.url, CertFile: clientCert, KeyFile: clientKey, ServerName: "other"}, false},
	} {
		tt.cfg.ManagementURL = api.URL
		l, err := broker.NewLister(tt.cfg)
		noError(t, err)
		if _, err := l.List(t.Context(), ""); (err == nil) != tt.works {
			t.Errorf("%+v: %v", tt.cfg, err)
		}
	}
	asked(t, "", "query", "--amqp", a.url, "--queue", "q", "--management", api.URL,
		"--ca-file", ca.File(dir), "--cert-file", clientCert, "--key-file", clientKey)
	unnamed := []string{"query", "--queue", "q", "--amqp", a.node.TLSURL("localhost", a.vhost) + "?server_name_indication=disable"}
	asked(t, "", append(unnamed, "--ca-file", ca.File(dir))...)
	if code, _, errs := runCLI(t, "", unnamed...); code != exitFailed || !strings.Contains(errs, "certificate") {
		t.Errorf("without its CA: exit code %d: %s", code, errs)
	}
}

// RabbitMQ's own plugin checks tokens that expire within seconds.
func TestNodeOAuthTokensAreRenewed(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	noError(t, err)
	public, err := x509.MarshalPKIXPublicKey(&key.PublicKey)
	noError(t, err)
	lazy := rabbittest.NewLazy(rabbittest.Options{
		Plugins: "rabbitmq_auth_backend_oauth2",
		Config: "auth_backends.1 = rabbit_auth_backend_oauth2\nauth_backends.2 = internal\nauth_mechanisms.3 = AMQPLAIN\n" +
			"auth_oauth2.resource_server_id = rabbitmq\nauth_oauth2.default_key = k\nauth_oauth2.signing_keys.k = " +
			writeFile(t, filepath.Join(t.TempDir(), "key.pem"), string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public}))),
	})
	t.Cleanup(lazy.Stop)
	a := startActing(t, lazy.Node(t))
	asked(t, "", "query", "--queue", "q", "--amqp", a.url+"?auth_mechanism=external&auth_mechanism=amqplain")

	const lifetime = 9
	var issued atomic.Int32
	sign := func(seconds int64, scope ...string) string {
		token := jwt.NewWithClaims(jwt.SigningMethodRS256, jwt.MapClaims{
			"sub": "explorer", "aud": "rabbitmq", "exp": time.Now().Unix() + seconds, "jti": rand.Text(), "scope": scope,
		})
		token.Header["kid"] = "k"
		signed, _ := token.SignedString(key)
		return signed
	}
	issuer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if _, secret, _ := r.BasicAuth(); secret != "client-secret" {
			http.Error(w, `{"error":"invalid_client"}`, http.StatusUnauthorized)
			return
		}
		issued.Add(1)
		signed := sign(lifetime+1, strings.Fields(r.FormValue("scope"))...) // #nosec G120 -- the test's own client
		_ = json.NewEncoder(w).Encode(map[string]any{"access_token": signed, "token_type": "Bearer", "expires_in": lifetime})
	}))
	defer issuer.Close()
	flags := []string{"--amqp", "amqp://" + a.node.Addr() + "/" + a.vhost, "--queue", "q", "--management", a.management,
		"--oauth-token-url", issuer.URL, "--oauth-client-id", "explorer", "--oauth-client-secret", "client-secret"}
	for _, scope := range []string{"read:*/*/*", "write:*/*/*", "configure:*/*", "tag:management"} {
		flags = append(flags, "--oauth-scope", "rabbitmq."+scope)
	}
	site, end := startPicking(t, flags...)
	defer end()
	sourcesWhen(t, site, "it reads", func(s checkedSource) bool { return s.State == "consuming" })
	time.Sleep((lifetime + 3) * time.Second) // the first token must expire on the broker's clock
	eventually.Contains(t, hangTimeout, "the broker has a new token", func() string { return a.node.Log() }, "updated secret")
	a.put("", "q", 0, 1)
	sourcesWhen(t, site, "it still reads", func(s checkedSource) bool { return s.Stored == 1 })
	if page := string(get(t, site+"/queues", http.StatusOK)); issued.Load() < 2 || strings.Contains(page, "refused") ||
		strings.Contains(a.node.Log(), "credential expired") {
		t.Errorf("%d tokens: %s", issued.Load(), a.node.Log())
	}
	if code, _, errs := runCLI(t, "", append(append([]string{"query"}, flags...), "--oauth-client-secret", "expired-secret")...); code != exitFailed ||
		!strings.Contains(errs, "it is wrong, or has expired") {
		t.Errorf("exit code %d: %s", code, errs)
	}

	tokenFileAndTopicExchange(a, sign)
}

// tokenFileAndTopicExchange widens the scopes of a token in a file, on a connection that stays open.
func tokenFileAndTopicExchange(a *actingOn, sign func(seconds int64, scope ...string) string) {
	t := a.t
	scopes := func(pattern string) []string {
		return []string{"rabbitmq.read:" + pattern, "rabbitmq.write:" + pattern, "rabbitmq.configure:*/*", "rabbitmq.tag:management"}
	}
	a.queue("events", nil)
	noError(t, a.ch.QueueBind("events", "order.#", "amq.topic", false, nil))
	file := writeFile(t, filepath.Join(t.TempDir(), "token"), sign(-60, scopes("*/*")...))
	flags := []string{"--amqp", "amqp://" + a.node.Addr() + "/" + a.vhost, "--amqp-password", "@" + file, "--queue", "events", "--management", a.management}
	if code, _, errs := runCLI(t, "", append([]string{"query"}, flags...)...); code != exitFailed || !strings.Contains(errs, "token: it expired at") {
		t.Errorf("an expired token: exit code %d: %s", code, errs)
	}

	dump := writeFile(t, filepath.Join(t.TempDir(), "dump.json"), `[{"payload":"x","payload_encoding":"string","routing_key":"k","exchange":"","properties":{}}]`)
	publish := func(want int, says string) {
		t.Helper()
		args := append([]string{"publish", dump, "--exchange", "amq.topic", "--routing-key", "order.placed", "--yes"}, flags[:4]...)
		if code, out, errs := runCLI(t, "", args...); code != want || !strings.Contains(out+errs, says) {
			t.Errorf("publish: exit code %d, want %d and %q: %s%s", code, want, says, out, errs)
		}
	}

	writeFile(t, file, sign(600, scopes("*/*")...))
	publish(exitFailed, "as in */*/*")
	site, end := startPicking(t, append(flags, "--mode", "copy")...)
	defer end()
	sourcesWhen(t, site, "the scope is blamed", func(s checkedSource) bool { return strings.Contains(fmt.Sprint(s.Notes), "as in */*/*") })

	writeFile(t, file, sign(600, scopes("*/*/*")...))
	sourcesWhen(t, site, "it is bound", func(s checkedSource) bool { return s.Copying != nil && s.Copying.Bindings == 1 })
	publish(exitOK, "")
	sourcesWhen(t, site, "it copies", func(s checkedSource) bool { return s.Stored == 1 })
}
