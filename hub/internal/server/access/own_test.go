package access

import (
	"context"
	"log/slog"
	"net"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/internal/platform/certificate"
	"github.com/payhub/payhub/internal/platform/certificate/certificatetest"
)

func TestACertificateWithOtherNamesLocksNoOwnWorkerOut(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ca, dir := certificatetest.NewAuthority(t, "clients"), t.TempDir()
	files := ca.Issue(t, certificatetest.Options{Name: "payhub-gateway", DNS: []string{"localhost", "node-0"}}).Write(t, dir, ca)
	source, err := certificate.Open(files.Cert, files.Key, files.CA, nil)
	must(err)
	defer source.Close()
	roles := []config.RoleBinding{{Role: "operator", Certificates: []string{"ada"}}}
	security := config.Security{Mode: "mtls", CA: files.CA, Roles: roles}
	c := &config.Config{Gateway: config.Gateway{Security: security}}
	a, err := Open(c, Options{Log: slog.New(slog.DiscardHandler), Certificates: source})
	must(err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(err)
	server := grpc.NewServer(a.GRPCOptions()...)
	gatewaypb.RegisterGatewayServer(server, gatewaypb.UnimplementedGatewayServer{})
	go server.Serve(listener)
	defer server.Stop()
	options, err := a.OwnCredentials()
	must(err)
	client, err := sdk.Dial(listener.Addr().String(), options...)
	must(err)
	defer client.Close()

	for _, when := range []string{"before", "after"} {
		if err := poll(t.Context(), client); status.Code(err) != codes.Unimplemented { // the guard has let it pass
			t.Errorf("a poll %s the change: %v", when, err)
		}
		ca.Issue(t, certificatetest.Options{Name: "gateway", DNS: []string{"localhost"}}).Write(t, dir, ca)
		must(source.Reload())
	}
}

func poll(ctx context.Context, client *sdk.Client) error {
	stream, err := client.Gateway().ActivateJobs(ctx, &gatewaypb.ActivateJobsRequest{Type: "ams.hold"})
	if err == nil {
		_, err = stream.Recv()
	}
	return err
}
