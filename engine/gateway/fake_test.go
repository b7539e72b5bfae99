package gateway

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/engine/record"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/test/bufconn"

	"github.com/payhub/payhub/internal/testkit"
)

func TestMain(m *testing.M) { testkit.Main(m) }

// gatewayUnderTest is a gateway with clients connected to it. The listener is in memory, so a test can run in a synctest bubble.
type gatewayUnderTest struct {
	*Server
	listener *bufconn.Listener
	client   gatewaypb.GatewayClient
	engine   enginepb.EngineClient
}

func serve(t *testing.T, config Config, options ...grpc.DialOption) *gatewayUnderTest {
	t.Helper()
	server, err := New(config)
	if err != nil {
		t.Fatal(err)
	}
	listener := bufconn.Listen(1 << 20)
	served := make(chan error, 1)
	go func() { served <- server.Serve(listener) }()
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		defer cancel()
		server.Stop(ctx)
		if err := <-served; err != nil {
			t.Errorf("Serve: %v", err)
		}
	})
	g := &gatewayUnderTest{Server: server, listener: listener}
	connection := g.dial(t, options...)
	g.client, g.engine = gatewaypb.NewGatewayClient(connection), enginepb.NewEngineClient(connection)
	return g
}

func (g *gatewayUnderTest) dial(t *testing.T, options ...grpc.DialOption) *grpc.ClientConn {
	t.Helper()
	dialer := grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return g.listener.DialContext(ctx) })
	connection, err := grpc.NewClient("passthrough:///memory", append(options, dialer, grpc.WithTransportCredentials(insecure.NewCredentials()))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = connection.Close() })
	return connection
}

// document is variables from JSON text that is known to be good.
func document(t *testing.T, text string) record.Document {
	t.Helper()
	d, err := record.ParseDocument([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return d
}
