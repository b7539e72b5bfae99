package nodes

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/server"
)

// HealthCommand builds `payhub health`, for probes that cannot present a client certificate.
func HealthCommand(a *kit.App) *cobra.Command {
	m := &ManagementClient{App: a}
	var live, started bool
	c := &cobra.Command{
		Use: "health", Short: "check a node's health", Args: kit.NoArguments,
		Long: "Exits with 0 if the node is healthy, 1 with the reasons if it is not, and 3 if it is unreachable.",
		Example: "  payhub health\n  payhub health --live --management-address 10.0.0.5:9600\n" +
			"  payhub health --cert tls.crt --key tls.key --ca ca.crt   # with mTLS",
		RunE: func(c *cobra.Command, _ []string) error {
			path := "/health/ready"
			switch {
			case live:
				path = "/health/live"
			case started:
				path = "/health/started"
			}
			h, err := m.Health(c.Context(), path)
			if err != nil {
				return err
			}
			if h.Status != "UP" {
				return kit.Failed("health", strings.Join(h.Reasons, "; "), "")
			}
			return a.Print(h, func(w io.Writer) {
				fmt.Fprintln(w, h.Status)
				for _, warning := range h.Warnings {
					fmt.Fprintln(w, "warning: "+warning)
				}
			})
		},
	}
	m.AddFlag(c)
	c.Flags().Bool("ready", true, "check readiness")
	c.Flags().BoolVar(&live, "live", false, "check liveness")
	c.Flags().BoolVar(&started, "started", false, "check that startup has finished")
	c.MarkFlagsMutuallyExclusive("ready", "live", "started")
	return c
}

// Health reads the response of a health endpoint, which is there for 200 and 503 alike.
func (m *ManagementClient) Health(ctx context.Context, path string) (h server.Health, err error) {
	at := *m.App
	at.HTTPAddress = m.Address
	client, base, err := at.HTTPClient()
	if err != nil {
		return h, err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, base+path, nil)
	if err != nil {
		return h, kit.Usage("health", "the address "+m.Address+" is wrong: "+err.Error(), "write host:port")
	}
	answer, err := client.Do(r)
	if err != nil {
		return h, kit.Unreachable("health", fmt.Sprintf("the management listener at %s is not reachable: %s", m.Address, kit.Innermost(err)),
			m.App.Files.Hint(err.Error(), "start payhub, or name its management address with --management-address"))
	}
	defer answer.Body.Close()
	if err := json.NewDecoder(io.LimitReader(answer.Body, kit.MaxResponseBytes)).Decode(&h); err != nil {
		return h, kit.Failed("health", "the response is not the expected JSON: "+err.Error(),
			"is --management-address that of a payhub of this version?")
	}
	return h, nil
}
