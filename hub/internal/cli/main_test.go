package cli

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"go.uber.org/goleak"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/testkit"
)

// The one goroutine of the metrics in the Kafka client never ends.
func TestMain(m *testing.M) {
	testkit.Main(m, goleak.IgnoreTopFunction("github.com/rcrowley/go-metrics.(*meterArbiter).tick"))
}

// result is what one command line came to.
type result struct {
	code     int
	out, err string
}

// payhub runs one command line.
func payhub(environ []string, args ...string) result {
	var out, errs bytes.Buffer
	code := execute(context.Background(), args, kit.Terminal{In: strings.NewReader(""), Out: &out, Err: &errs, Environ: environ})
	return result{code, out.String(), errs.String()}
}

// fakeGateway answers a few calls, so that commands have somebody to talk to.
type fakeGateway struct {
	gatewaypb.UnimplementedGatewayServer
	enginepb.UnimplementedEngineServer
}

func (fakeGateway) Topology(context.Context, *gatewaypb.TopologyRequest) (*gatewaypb.TopologyResponse, error) {
	return &gatewaypb.TopologyResponse{
		ClusterSize: 1, PartitionsCount: 1, ReplicationFactor: 1, GatewayVersion: "8.9.0",
		Brokers: []*gatewaypb.BrokerInfo{{NodeId: 0, Host: "127.0.0.1", Port: 26501, Partitions: []*gatewaypb.Partition{{PartitionId: 1}}}},
	}, nil
}

func (fakeGateway) CompleteJob(_ context.Context, r *gatewaypb.CompleteJobRequest) (*gatewaypb.CompleteJobResponse, error) {
	if r.GetJobKey() != 5 {
		return nil, status.Error(codes.NotFound, "no such job was found")
	}
	return &gatewaypb.CompleteJobResponse{}, nil
}

func (fakeGateway) DeployResource(_ context.Context, r *gatewaypb.DeployResourceRequest) (*gatewaypb.DeployResourceResponse, error) {
	id := strings.TrimSpace(string(r.GetResources()[0].GetContent()))
	return &gatewaypb.DeployResourceResponse{Key: 1, Deployments: []*gatewaypb.Deployment{{Metadata: &gatewaypb.Deployment_Process{
		Process: &gatewaypb.ProcessMetadata{BpmnProcessId: id, Version: 1, ProcessDefinitionKey: 2, ResourceName: r.GetResources()[0].GetName()},
	}}}}, nil
}

// startGateway gives the address of a fake gateway.
func startGateway(t *testing.T) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer()
	gatewaypb.RegisterGatewayServer(server, fakeGateway{})
	enginepb.RegisterEngineServer(server, fakeGateway{})
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	return listener.Addr().String()
}

func TestCommandsAgainstAGateway(t *testing.T) {
	address := startGateway(t)
	model := filepath.Join(t.TempDir(), "flow-DFSPID.bpmn")
	if err := os.WriteFile(model, []byte("flow-DFSPID"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"topology", 0, "127.0.0.1:26501  1          leader"},
		{"topology -o json", 0, `"partitionId": 1`},
		{"job complete 5", 0, "job complete 5: done"},
		{"job complete 6", 1, "payhub: job complete: no such job was found"},
		{"job complete x", 2, `payhub: job complete: "x" is not a key (a key is a number such as`},
		{"job complete 5 --vars []", 2, "the variables are not a JSON object"},
		{"job fail 5", 1, "payhub: job fail: not available in this version"},
		{"signal broadcast go --vars []", 2, "the variables are not a JSON object"},
		{"deploy " + model + " --dfsp greenbank", 0, "flow-greenbank  1        2    flow-DFSPID.bpmn"},
		{"deploy " + filepath.Dir(model) + "/none", 2, "payhub: deploy: "},
	} {
		r := payhub(nil, append(strings.Fields(c.args), "--address", address)...)
		if r.code != c.code || !strings.Contains(r.out+r.err, c.want) {
			t.Errorf("payhub %s: exit code %d, want %d; output:\n%s%s\nwant in it: %s", c.args, r.code, c.code, r.out, r.err, c.want)
		}
	}
}

func TestCommandLinesThatAreWrongOrReachNobody(t *testing.T) {
	for _, c := range []struct {
		environ []string
		args    string
		code    int
		want    string
	}{
		{nil, "paymentt", 2, `payhub: there is no command "paymentt" (did you mean payhub payment?)`},
		{nil, "topology --addres x", 2, "payhub: topology: unknown flag: --addres (the nearest is --address; see payhub topology --help)"},
		{nil, "topology -o yaml", 2, `"yaml" is not an output format (use text or json)`},
		{nil, "topology", 3, "is not reachable"},
		{[]string{"ZEEBE_ADDRESS=127.0.0.1:9"}, "topology", 3, "127.0.0.1:9 is not reachable"},
		{[]string{"ZEEBE_ADDRESS=127.0.0.1:9", "PAYHUB_ADDRESS=127.0.0.1:19"}, "topology", 3, "127.0.0.1:19 is not reachable"},
		{nil, "transfer list --http-address 127.0.0.1:9", 3, "the HTTP API at 127.0.0.1:9 is not reachable"},
		{nil, "dmn x.dmn --decision d", 1, "payhub: dmn: open x.dmn: no such file"},
		{nil, "backup take", 2, "there is no command \"take\""},
		{nil, "backup list --management-address 127.0.0.1:9", 3, "the management listener at 127.0.0.1:9 is not reachable"},
		{nil, "backup restore --from x", 2, "--from and --data are needed"},
		{nil, "transfer create --payer 1 --payee 2 --currency USD", 2, "--amount is missing"},
		{nil, "dev --temporary --data x", 2, "exclude each other"},
		{nil, "server --http-listen 0.0.0.0:1", 2, "gateway.security.mode"},
		{nil, "server --roles [gateway]", 2, "engine.initialContactPoints is empty"},
		{nil, "server --gateway.security.mode oidc", 1, "oidc.issuer"},
		{[]string{"PAYHUB_TYPO=1"}, "config show", 2, "unknown variable PAYHUB_TYPO"},
		{[]string{"PAYHUB_ROLES=[hub]"}, "config show", 0, "environment PAYHUB_ROLES"},
		{nil, "version -o json", 0, `"version"`},
		{nil, "completion bash", 0, "bash completion"},
	} {
		args := strings.Fields(c.args)
		if len(c.environ) == 0 && args[0] == "topology" && len(args) == 1 {
			args = append(args, "--address", "127.0.0.1:9")
		}
		r := payhub(c.environ, args...)
		if r.code != c.code || !strings.Contains(r.out+r.err, c.want) {
			t.Errorf("payhub %s: exit code %d, want %d; output:\n%s%s\nwant in it: %s", c.args, r.code, c.code, r.out, r.err, c.want)
		}
	}
}

func TestEveryCommandHasAnExample(t *testing.T) {
	a := &kit.App{}
	var walk func(c *cobra.Command)
	walk = func(c *cobra.Command) {
		if c.Example == "" && c.Name() != "help" && c.Name() != "completion" && (c.Parent() == nil || c.Parent().Name() != "completion") {
			t.Errorf("%s has no example in its help", c.CommandPath())
		}
		for _, child := range c.Commands() {
			walk(child)
		}
	}
	walk(rootCommand(a))
}

func TestRefusalsOfTheHTTPAPIAreWorded(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusConflict)
		fmt.Fprint(w, `{"errorCategory":"BusinessRule","errorCode":"x","errorDescription":"this id belongs to another payment"}`)
	}))
	defer server.Close()
	r := payhub(nil, strings.Fields("transfer create --payer 1 --payee 2 --amount 1 --currency USD --http-address "+server.URL)...)
	if r.code != 1 || r.err != "payhub: payment create: this id belongs to another payment (HTTP 409)\n" {
		t.Errorf("%d %q", r.code, r.err)
	}
	http.DefaultClient.CloseIdleConnections()
}

func get(t *testing.T, url string) (int, string) {
	t.Helper()
	response, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	defer http.DefaultClient.CloseIdleConnections()
	var body bytes.Buffer
	body.ReadFrom(response.Body)
	return response.StatusCode, body.String()
}
