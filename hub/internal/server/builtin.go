package server

import (
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/elasticsearch"
	"github.com/payhub/payhub/exporter/file"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// Every binary has these parts.
func init() {
	Register(
		WithAccountSystem("ledger", openLedger),
		WithAccountSystem("fineract", openFineract),
		WithAccountSystem("blnk", openBlnk),
		WithAccountSystem("http", openHTTPAdapter),

		WithRail("http", openHTTPRail),
		WithRail("mpesa", openMPESARail),
		WithRail("mtn", openMTNRail),
		WithRail("gsma", openGSMARail),
		WithRail("iso20022", openISO20022Rail),

		WithConnector("http", at("connectors.http", func(c *config.Config) config.REST { return c.Connectors.HTTP }), openHTTP),
		WithConnector("notify", at("connectors.mail and connectors.webhook", func(c *config.Config) config.Connectors { return c.Connectors }), openNotify),

		WithScheme("mojaloop", inTenants("mojaloop"), openMojaloop),
		WithScheme("gsma", inTenants("gsma"), openGSMA),
		WithScheme("mpesa", inTenants("mpesa"), openMPESA),
		WithScheme("phee", inTenants("flows"), openPhee),

		WithExporter("elasticsearch", func(s elasticsearch.Settings) (func() audit.Sink, error) { return s.Sinks(gatewayVersion) }),
		WithExporter("file", file.New),
		WithExporter("kafka", kafka.Sinks),

		WithFlows(readyFlows),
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
