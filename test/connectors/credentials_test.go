//go:build integration || slow

package connectors

import (
	"context"
	"crypto/tls"
	"net"
	"slices"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/tap"

	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/internal/platform/certificate"
	"github.com/payhub/payhub/internal/platform/certificate/certificatetest"
	"github.com/payhub/payhub/internal/testkit"
)

// checkCertificateAndKey has a probe serve a job of a gateway that requires both a client certificate and an API key.
func checkCertificateAndKey(t *testing.T, dir string, command []string) {
	const apiKey = "phk_probe_KEY"
	authority := certificatetest.NewAuthority(t, "clients")
	options := certificatetest.Options{Name: "probe", DNS: []string{"localhost"}, IPs: []net.IP{net.IPv4(127, 0, 0, 1)}}
	files := authority.Issue(t, options).Write(t, t.TempDir(), authority)
	source, err := certificate.Open(files.Cert, files.Key, files.CA, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(source.Close)
	authorize := func(ctx context.Context, info *tap.Info) (context.Context, error) {
		if !slices.Contains(info.Header.Get("authorization"), "Bearer "+apiKey) {
			return nil, status.Error(codes.Unauthenticated, "no API key")
		}
		return ctx, nil
	}
	security := grpc.Creds(credentials.NewTLS(source.Server(tls.RequireAndVerifyClientCert, "h2")))
	environ := []string{
		"ZEEBE_CA_CERTIFICATE_PATH=" + files.CA, "PAYHUB_CERT=" + files.Cert, "PAYHUB_KEY=" + files.Key, "PAYHUB_TOKEN=" + apiKey,
	}
	p, err := startProbe(t, dir, command, environ, sdktest.WithServerOptions(security, grpc.InTapHandle(authorize)))
	if err != nil {
		t.Fatal(err)
	}
	if end, _ := p.play(t, "read", ten, nil, "execute:done"); end.State != "completed" {
		t.Errorf("the job: %+v", end)
	}
}

// checkAnotherHostsCertificate has a probe call 127.0.0.1, where a trusted certificate names only localhost. Node.js assumes that name
// for a connection that has none.
func checkAnotherHostsCertificate(t *testing.T, dir string, command []string) {
	authority := certificatetest.NewAuthority(t, "gateways")
	files := authority.Issue(t, certificatetest.Options{Name: "localhost", DNS: []string{"localhost"}}).Write(t, t.TempDir(), authority)
	pair, err := tls.LoadX509KeyPair(files.Cert, files.Key)
	if err != nil {
		t.Fatal(err)
	}
	listener := tls.NewListener(testkit.StoppableListener(t), &tls.Config{Certificates: []tls.Certificate{pair}, NextProtos: []string{"h2"}})
	defer listener.Close()
	received := make(chan int, 1)
	go func() {
		if conn, err := listener.Accept(); err == nil {
			defer conn.Close()
			n, _ := conn.Read(make([]byte, 1)) // The clients refuse with an alert, or by closing.
			received <- n
		}
	}()
	environ := []string{"ZEEBE_ADDRESS=" + listener.Addr().String(), "ZEEBE_CA_CERTIFICATE_PATH=" + files.CA}
	if err := new(probe).start(t, dir, command, environ); err != nil {
		t.Fatal(err)
	}
	if testkit.Receive(t, "the probe's connection", received) > 0 {
		t.Error("the probe has trusted the certificate")
	}
}
