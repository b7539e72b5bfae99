package server

import (
	"fmt"

	httpconnector "github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/notify"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/elasticsearch"
	"github.com/payhub/payhub/exporter/file"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/hub/internal/authoring/modelfiles"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/hub/internal/connect/rails"
	"github.com/payhub/payhub/hub/internal/connect/systems"
)

// Every binary has these parts.
func init() {
	Register(
		WithAccountSystem("ledger", systems.Ledger),
		WithAccountSystem("fineract", systems.Fineract),
		WithAccountSystem("blnk", systems.Blnk),
		WithAccountSystem("http", systems.HTTP),

		WithRail("http", rails.HTTP),
		WithRail("mpesa", rails.MPESA),
		WithRail("mtn", rails.MTN),
		WithRail("gsma", rails.GSMA),
		WithRail("iso20022", rails.ISO20022),

		WithConnector("http", at("connectors.http", func(c *config.Config) config.REST { return c.Connectors.HTTP }), openHTTP),
		WithConnector("notify", at("connectors.mail and connectors.webhook", func(c *config.Config) config.Connectors { return c.Connectors }), openNotify),

		WithScheme("mojaloop", inTenants("mojaloop"), openMojaloop),
		WithScheme("gsma", inTenants("gsma"), openGSMA),
		WithScheme("mpesa", inTenants("mpesa"), openMPESA),
		WithScheme("phee", inTenants("flows"), openPhee),

		WithExporter("elasticsearch", func(s elasticsearch.Settings) (func() audit.Sink, error) { return s.Sinks(gatewayVersion) }),
		WithExporter("file", file.New),
		WithExporter("kafka", kafka.Sinks),

		WithFlows(modelfiles.BuiltIn),
	)
}

// at reads the settings of a built-in connector, which has keys of its own.
func at[C any](keys string, read func(*config.Config) C) Settings[C] {
	return Settings[C]{keys: keys, read: read}
}

// inTenants is for a scheme that each tenant configures.
func inTenants(key string) Settings[[]tenant.Tenant] {
	return at("a tenant's "+key, func(c *config.Config) []tenant.Tenant { return c.Hub.Tenants })
}

func openHTTP(h *Host, c config.REST) ([]sdk.Handler, error) {
	o, err := h.outbound().HTTPOptions(c)
	if err != nil {
		return nil, fmt.Errorf("connectors.http.certificates: %w", err)
	}
	o.Hosts = h.ModelHosts()
	return httpconnector.Handlers(o), nil
}

func openNotify(h *Host, c config.Connectors) ([]sdk.Handler, error) {
	o := connect.NotifyOptions(c)
	o.Hosts = h.ModelHosts()
	return notify.Handlers(o), nil
}
