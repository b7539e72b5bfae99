package cli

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

// callTimeout is how long a command waits for the gateway's answer.
const callTimeout = 30 * time.Second

// gatewayClient is a connection to the gRPC gateway with its two services.
type gatewayClient struct {
	gatewaypb.GatewayClient
	engine enginepb.EngineClient
}

// gatewayOptions are the TLS settings and credentials of a connection to the gateway.
func (a *app) gatewayOptions(ctx context.Context) ([]grpc.DialOption, error) {
	address := bareAddress(a.address)
	security, err := a.files.credentials(address)
	if err != nil {
		return nil, err
	}
	header, err := a.authorization(ctx, address, true)
	if err != nil {
		return nil, err
	}
	if header != "" && !a.files.on() && !isLoopbackHost(hostOf(address)) { // a token leaves the machine only over TLS
		security = credentials.NewTLS(&tls.Config{MinVersion: tls.VersionTLS12})
	}
	return []grpc.DialOption{grpc.WithTransportCredentials(security), network.GRPC(), grpc.WithPerRPCCredentials(callCredential{a})}, nil
}

// withGateway calls the gateway; what names the command in an error.
func (a *app) withGateway(ctx context.Context, what string, call func(ctx context.Context, g gatewayClient) error) error {
	options, err := a.gatewayOptions(ctx)
	if err != nil {
		return err
	}
	connection, err := grpc.NewClient("passthrough:///"+bareAddress(a.address), options...)
	if err != nil {
		return usage(what, "the address "+a.address+" is wrong: "+err.Error(), "write host:port")
	}
	defer connection.Close()
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if err := call(ctx, gatewayClient{gatewaypb.NewGatewayClient(connection), enginepb.NewEngineClient(connection)}); err != nil {
		return a.ofGateway(what, err)
	}
	return nil
}

// parseKey reads a key from the command line.
func parseKey(what, text string) (int64, error) {
	key, err := strconv.ParseInt(text, 10, 64)
	if err != nil || key <= 0 {
		return 0, usage(what, strconv.Quote(text)+" is not a key", "a key is a number such as 2251799813685249")
	}
	return key, nil
}

// checkVariables refuses what is no JSON object before it is sent.
func checkVariables(what, text string) error {
	var object map[string]json.RawMessage
	if text == "" {
		return nil
	}
	if err := json.Unmarshal([]byte(text), &object); err != nil || object == nil {
		return usage(what, "the variables are not a JSON object", `write --vars '{"amount": "10.50"}'`)
	}
	return nil
}
