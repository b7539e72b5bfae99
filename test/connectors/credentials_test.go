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
