package main

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/web/eventually"
	"github.com/headerglass/headerglass/web/programs"
	"github.com/headerglass/headerglass/web/selfsigned"
)

// An API server runs validation and admission control on the manifest, as in a cluster. It starts no pod, because there is no node.
func TestManifestAppliesToAnAPIServer(t *testing.T) {
	api := startAPIServer(t)
	api.mustRun(t, "", "create", "namespace", "team")
	api.mustRun(t, "", "label", "namespace", "team", "pod-security.kubernetes.io/warn=restricted")

	manifest := packaged(t, "kubernetes.yaml")
	apply := []string{"apply", "--namespace=team", "--validate=strict", "--warnings-as-errors", "--filename=-"}
	created := api.mustRun(t, manifest, apply...)
	for _, kind := range []string{"deployment.apps", "persistentvolumeclaim", "service", "ingress.networking.k8s.io"} {
		if !strings.Contains(created, kind+"/headerglass created\n") {
			t.Errorf("got %s\nwant a %s too", created, kind)
		}
	}

	// These show that the server would notice a mistake.
	for _, mistake := range []struct{ right, wrong, want string }{
		{"readinessProbe:", "readynessProbe:", "unknown field"},
		{"runAsNonRoot: true", "runAsNonRoot: false", "would violate PodSecurity"},
	} {
		said, err := api.run(t, strings.Replace(manifest, mistake.right, mistake.wrong, 1), apply...)
		if err == nil || !strings.Contains(said, mistake.want) {
			t.Errorf("with %s: got %v and %s\nwant %q", mistake.wrong, err, said, mistake.want)
		}
	}
}

// apiServer is a Kubernetes API server with an etcd of its own, both on loopback.
type apiServer struct{ kubectl, dir string }

const kubeconfig = `apiVersion: v1
kind: Config
current-context: test
contexts: [{name: test, context: {cluster: test, user: test}}]
clusters: [{name: test, cluster: {server: "https://%s", certificate-authority: cert.pem, tls-server-name: kubernetes}}]
users: [{name: test, user: {token: secret}}]
`

func startAPIServer(t *testing.T) apiServer {
	t.Helper()
	api := apiServer{kubectl: programs.Need(t, "kubectl"), dir: t.TempDir()}
	etcd := programs.Need(t, "etcd")
	server := programs.Need(t, "kube-apiserver")

	addresses := vacantAddresses(t, 3)
	store := "http://" + addresses[0]
	peer := "http://" + addresses[1]
	_, port, _ := net.SplitHostPort(addresses[2])

	selfsigned.New(t, 1, "kubernetes").Write(t, filepath.Join(api.dir, "cert.pem"), filepath.Join(api.dir, "key.pem"))
	noError(t, os.WriteFile(filepath.Join(api.dir, "tokens.csv"), []byte("secret,admin,1,system:masters\n"), 0o600))
	noError(t, os.WriteFile(filepath.Join(api.dir, "kubeconfig"), fmt.Appendf(nil, kubeconfig, addresses[2]), 0o600))

	api.startDaemon(t, etcd, "--data-dir=etcd", "--listen-client-urls="+store, "--advertise-client-urls="+store,
		"--listen-peer-urls="+peer, "--initial-advertise-peer-urls="+peer, "--initial-cluster=default="+peer)
	ended := api.startDaemon(t, server, "--etcd-servers="+store, "--bind-address=127.0.0.1", "--secure-port="+port,
		"--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/24",
		"--tls-cert-file=cert.pem", "--tls-private-key-file=key.pem", "--token-auth-file=tokens.csv", "--authorization-mode=RBAC",
		"--service-account-issuer=test", "--service-account-key-file=cert.pem", "--service-account-signing-key-file=key.pem")

	eventually.Equal(t, 3*time.Minute, "the API server's readiness", func() string {
		select {
		case <-ended:
			t.Fatal("the API server has ended")
		case <-time.After(time.Second): // kubectl takes the CPU that the server needs to start
		}

		said, _ := api.run(t, "", "get", "--raw=/readyz")
		return said
	}, "ok")
	return api
}

// vacantAddresses returns n different ones.
func vacantAddresses(t *testing.T, n int) (addresses []string) {
	t.Helper()
	if n == 0 {
		return nil
	}

	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	noError(t, err)
	defer func() { _ = listener.Close() }()
	return append(vacantAddresses(t, n-1), listener.Addr().String())
}

// startDaemon runs a program until the test ends.
func (api apiServer) startDaemon(t *testing.T, program string, args ...string) <-chan struct{} {
	t.Helper()
	var said bytes.Buffer
	cmd := exec.CommandContext(t.Context(), program, args...) // #nosec G204 -- from programs.Need
	cmd.Dir = api.dir
	cmd.Stdout, cmd.Stderr = &said, &said
	noError(t, cmd.Start())

	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = cmd.Wait()
	}()
	t.Cleanup(func() {
		<-ended
		if t.Failed() {
			t.Logf("%s:\n%s", program, &said)
		}
	})
	return ended
}

// run gives kubectl a configuration of its own, so that it never reaches the developer's cluster.
func (api apiServer) run(t *testing.T, input string, args ...string) (string, error) {
	own := []string{"--kubeconfig=kubeconfig", "--cache-dir=cache"}
	cmd := exec.CommandContext(t.Context(), api.kubectl, append(own, args...)...) // #nosec G204 -- from programs.Need
	cmd.Dir = api.dir
	cmd.Stdin = strings.NewReader(input)

	said, err := cmd.CombinedOutput()
	return string(said), err
}

func (api apiServer) mustRun(t *testing.T, input string, args ...string) string {
	t.Helper()
	said, err := api.run(t, input, args...)
	if err != nil {
		t.Fatalf("kubectl %s: %v\n%s", strings.Join(args, " "), err, said)
	}
	return said
}
