// Command custom-binary is payhub with an account system, a rail, two connectors, an exporter and flows of its own.
package main

import (
	"embed"

	"github.com/payhub/payhub/hub"
)

//go:embed flows
var flows embed.FS

func main() {
	hub.Main(
		hub.WithAccountSystem("acme", openAcme),
		hub.WithRail("sandbox", openSandboxRail),
		hub.WithConnector("screening", screening),
		hub.WithScheme("provider", openProvider),
		hub.WithExporter("stdout", stdoutSinks),
		hub.WithFlows(flows),
	)
}
