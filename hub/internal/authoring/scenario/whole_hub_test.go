package scenario_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/authoring/scenario"
	"github.com/payhub/payhub/hub/internal/cli/flowtest"
	"github.com/payhub/payhub/hub/internal/server"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestEveryExampleEndsOnAWholeHubAsInItsScenario(t *testing.T) {
	testkit.Integration(t)
	for _, path := range examples(t) {
		folder, err := flowtest.Read(path)
		must(t, err)
		for i, c := range runExample(t, path).Cases {
			hubtest.Run(t, c.File+"/"+c.Name, func(t *testing.T) {
				driver := scenario.NewDriver(t, folder.Files[0], i, folder.Models)
				got := driver.Play(startHub(t, driver, filepath.Dir(path)))
				if !reflect.DeepEqual(got, c.Outcome) {
					t.Errorf("the hub ends with\n%+v, and the scenario with\n%+v", got, c.Outcome)
				}
			})
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startHub(t *testing.T, driver *scenario.Driver, flows string) scenario.WholeHub {
	t.Cleanup(server.Register(
		server.WithRail("mock", func(server.RailEntry, map[string]any) (rail.Rail, error) { return driver.Rail(), nil }),
		server.WithMockSystems(driver.System),
	))
	settings, err := json.Marshal(map[string]any{
		"engine":     map[string]any{"partitions": 1},
		"hub":        map[string]any{"defaultFlows": "legs", "tenants": withMockPlaces(t, driver)},
		"connectors": map[string]any{"disabled": append([]string{}, driver.JobTypes...)},
	})
	must(t, err)
	file := filepath.Join(t.TempDir(), "payhub.yaml")
	must(t, os.WriteFile(file, settings, 0o600))
	hub := dev.Start(t, "", "--config", file, "--flows", flows)
	client, err := hubtest.Dial(hub.Addresses.GRPC)
	must(t, err)
	t.Cleanup(func() { client.Close() })
	return scenario.WholeHub{
		Client: client,
		Call: func(method, path, body string, header ...string) (int, string) {
			response := hub.Ask(method, path, body, header...)
			return response.Status, response.Body
		},
		Skip: func(by time.Duration) {
			offset := strings.NewReader(fmt.Sprintf(`{"offsetMilli": %d}`, by.Milliseconds()))
			response, err := http.Post("http://"+hub.Addresses.Management+"/actuator/clock/add", "application/json", offset)
			must(t, err)
			defer response.Body.Close()
			if response.StatusCode != http.StatusOK {
				t.Fatalf("the clock cannot be moved: %s", response.Status)
			}
		},
	}
}

// withMockPlaces returns the case's tenants with places of the kinds that the test replaces.
func withMockPlaces(t *testing.T, driver *scenario.Driver) (tenants []map[string]any) {
	text, err := json.Marshal(driver.Tenants())
	must(t, err)
	decoder := json.NewDecoder(strings.NewReader(string(text)))
	decoder.UseNumber()
	must(t, decoder.Decode(&tenants))
	for _, tenant := range tenants {
		tenant["accountSystem"] = map[string]any{"kind": "http", "url": "https://core.invalid"} // payhub dev would seed a ledger
		rails, _ := tenant["rails"].([]any)
		for _, entry := range rails {
			entry.(map[string]any)["kind"], entry.(map[string]any)["incomingKeys"] = "mock", []string{scenario.IncomingKey}
		}
	}
	return tenants
}
