// Command custom-binary is payhub with an account system, a connector, an exporter and a flow of its own.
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
		hub.WithConnector("screening", screening),
		hub.WithExporter("stdout", stdoutSinks),
		hub.WithFlows(flows),
	)
}
