//go:build slow

package scenario_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/hub/internal/authoring/scenario"
	"github.com/payhub/payhub/hub/internal/cli/flowtest"
	"github.com/payhub/payhub/hub/internal/connect/rails"
	"github.com/payhub/payhub/hub/internal/server"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/authtest"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
)

func TestEveryExampleEndsOnAWholeHubAsInItsScenario(t *testing.T) {
	for _, path := range append(examples(t), "testdata/granted-hook/agent-commission.test.yaml") {
		folder, err := flowtest.Read(path)
		must(t, err)
		for i, c := range runExample(t, path).Cases {
			hubtest.Run(t, c.File+"/"+c.Name, func(t *testing.T) {
				driver := scenario.NewDriver(t, folder.Files[0], i, folder.Models)
				got := driver.Play(startHub(t, driver, filepath.Dir(path), nil))
				if !reflect.DeepEqual(got, c.Outcome) {
					t.Errorf("the hub ends with\n%+v, and the scenario with\n%+v", got, c.Outcome)
				}
			})
		}
	}
}

// rememberLookups lets a case check a payment that has passed the hub's retention, as it was last seen.
func rememberLookups() sdk.ClientOption {
	var seen sync.Map
	remember := func(ctx context.Context, method string, in, out any, c *grpc.ClientConn, call grpc.UnaryInvoker, o ...grpc.CallOption) error {
		err := call(ctx, method, in, out, c, o...)
		request, isLookup := in.(*enginepb.LookupRequest)
		if !isLookup {
			return err
		}
		if err == nil {
			seen.Store(request.String(), out)
		} else if last, found := seen.Load(request.String()); found && status.Code(err) == codes.NotFound {
			proto.Merge(out.(proto.Message), last.(proto.Message))
			return nil
		}
		return err
	}
	return sdk.WithGRPC(grpc.WithChainUnaryInterceptor(remember))
}

// startHub gives the hub the case's account systems directly, unless adapterOf returns the URL of an HTTP adapter for each.
func startHub(t *testing.T, driver *scenario.Driver, flows string, adapterOf func(ams.System) string) scenario.WholeHub {
	openRail := func(rails.Entry, map[string]any) (rail.Rail, error) { return driver.Rail(), nil }
	t.Cleanup(server.Register(server.WithRail("mock", openRail)))
	if adapterOf == nil {
		t.Cleanup(server.Register(server.WithMockSystems(driver.System)))
		adapterOf = func(ams.System) string { return "https://core.invalid" }
	}
	settings, err := json.Marshal(map[string]any{
		"engine":     map[string]any{"partitions": 1},
		"hub":        map[string]any{"tenants": withMockPlaces(t, driver, adapterOf)},
		"connectors": map[string]any{"disabled": append([]string{}, driver.JobTypes...)},
	})
	must(t, err)
	file := filepath.Join(t.TempDir(), "payhub.yaml")
	must(t, os.WriteFile(file, settings, 0o600))
	var access accessControl
	if driver.HasUsers() {
		access = withAccessControl(t)
	}
	hub := dev.Start(t, "", append([]string{"--config", file, "--flows", flows}, access.flags...)...)
	client, err := hubtest.Dial(hub.Addresses.GRPC, append(access.options, rememberLookups())...)
	must(t, err)
	t.Cleanup(func() { client.Close() })
	return scenario.WholeHub{
		Client: client, SignIn: access.signIn,
		Call: func(method, path, body string, header ...string) (int, string) {
			namesUser := slices.ContainsFunc(header, func(line string) bool { return strings.HasPrefix(line, "Authorization:") })
			if access.bearer != "" && !namesUser {
				header = append(header, "Authorization: "+access.bearer)
			}
			response := hub.Ask(method, path, body, header...)
			return response.Status, response.Body
		},
		Skip: func(by time.Duration) {
			offset := strings.NewReader(fmt.Sprintf(`{"offsetMilli": %d}`, by.Milliseconds()))
			address := "http://" + hub.Addresses.Management + "/actuator/clock/add"
			request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, address, offset)
			must(t, err)
			request.Header = http.Header{"Content-Type": {"application/json"}, "Authorization": {access.bearer}}
			response, err := http.DefaultClient.Do(request)
			must(t, err)
			defer response.Body.Close()
			if response.StatusCode != http.StatusOK {
				t.Fatalf("the clock cannot be moved: %s", response.Status)
			}
		},
	}
}

// accessControl is how a test reaches a hub whose users sign in. The zero value is for an open hub.
type accessControl struct {
	flags   []string
	options []sdk.ClientOption
	// bearer is the credential of a program that has every role.
	bearer string
	signIn func(name string, groups []string) string
}

func withAccessControl(t *testing.T) accessControl {
	idp := authtest.NewProvider(t)
	idp.Issuer = hubtest.NewServer(t, idp).URL
	roles := []map[string]any{{"role": auth.Approver, "groups": []string{"staff"}}}
	for _, role := range auth.Roles() {
		roles = append(roles, map[string]any{"role": role, "groups": []string{"programs"}})
	}
	text, err := json.Marshal(roles)
	must(t, err)
	const security = "--gateway.security."
	claims := idp.Claims("driver", map[string]any{"groups": []string{"programs"}, "exp": time.Now().Add(time.Hour).Unix()})
	token := authtest.Sign(t, jose.ES256, idp.Key(), claims)
	return accessControl{
		flags: []string{
			security + "mode", "oidc", security + "roles", string(text),
			security + "oidc.issuer", idp.Issuer, security + "oidc.audience", authtest.Audience,
		},
		options: []sdk.ClientOption{sdk.WithToken(token)}, bearer: "Bearer " + token,
		signIn: func(name string, groups []string) string {
			return "Authorization: Bearer " + idp.Token(name, append([]string{"staff"}, groups...)...)
		},
	}
}

// withMockPlaces returns the case's tenants with places of the kinds that the test replaces.
func withMockPlaces(t *testing.T, driver *scenario.Driver, adapterOf func(ams.System) string) (tenants []map[string]any) {
	text, err := json.Marshal(driver.Tenants())
	must(t, err)
	decoder := json.NewDecoder(strings.NewReader(string(text)))
	decoder.UseNumber()
	must(t, decoder.Decode(&tenants))
	for _, tenant := range tenants {
		url := adapterOf(driver.System(payment.Place{Tenant: tenant["id"].(string)}))
		tenant["accountSystem"] = map[string]any{"kind": "http", "url": url} // payhub dev would seed a ledger
		rails, _ := tenant["rails"].([]any)
		for _, entry := range rails {
			entry.(map[string]any)["kind"], entry.(map[string]any)["incomingKeys"] = "mock", []string{scenario.IncomingKey}
		}
	}
	return tenants
}
