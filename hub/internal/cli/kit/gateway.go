package kit

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"strconv"
	"time"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/platform/network"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
)

// CallTimeout is how long a command waits for a response.
const CallTimeout = 30 * time.Second

// GatewayClient is a connection to the gRPC gateway with its two services.
type GatewayClient struct {
	gatewaypb.GatewayClient
	Engine enginepb.EngineClient
}

// GatewayOptions returns the TLS settings and credentials of a connection to the gateway.
func (a *App) GatewayOptions(ctx context.Context) ([]grpc.DialOption, error) {
	address := BareAddress(a.Address)
	security, err := a.Files.Credentials(address)
	if err != nil {
		return nil, err
	}
	header, err := a.authorization(ctx, address, true)
	if err != nil {
		return nil, err
	}
	if header != "" && !a.Files.UsesTLS() && !isLoopbackHost(hostOf(address)) { // a token leaves the machine only over TLS
		security = credentials.NewTLS(&tls.Config{MinVersion: tls.VersionTLS12})
	}
	return []grpc.DialOption{grpc.WithTransportCredentials(security), network.GRPC(), grpc.WithPerRPCCredentials(callCredential{a})}, nil
}

// WithGateway calls the gateway; what names the command in an error.
func (a *App) WithGateway(ctx context.Context, what string, call func(ctx context.Context, g GatewayClient) error) error {
	options, err := a.GatewayOptions(ctx)
	if err != nil {
		return err
	}
	connection, err := grpc.NewClient("passthrough:///"+BareAddress(a.Address), options...)
	if err != nil {
		return Usage(what, "the address "+a.Address+" is wrong: "+err.Error(), "write host:port")
	}
	defer connection.Close()
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	if err := call(ctx, GatewayClient{gatewaypb.NewGatewayClient(connection), enginepb.NewEngineClient(connection)}); err != nil {
		return a.ofGateway(what, err)
	}
	return nil
}

// ParseKey reads a key from the command line.
func ParseKey(what, text string) (int64, error) {
	key, err := strconv.ParseInt(text, 10, 64)
	if err != nil || key <= 0 {
		return 0, Usage(what, strconv.Quote(text)+" is not a key", "a key is a number such as 2251799813685249")
	}
	return key, nil
}

// CheckVariables rejects variables that are not a JSON object, before they are sent.
func CheckVariables(what, text string) error {
	var object map[string]json.RawMessage
	if text == "" {
		return nil
	}
	if err := json.Unmarshal([]byte(text), &object); err != nil || object == nil {
		return Usage(what, "the variables are not a JSON object", `write --vars '{"amount": "10.50"}'`)
	}
	return nil
}
