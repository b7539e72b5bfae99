package install

import (
	"slices"

	"github.com/payhub/payhub/hub/internal/config"
)

// PlaintextHosts returns connectors.plaintextHosts: the other machines that the flags name without TLS.
func (p *plan) PlaintextHosts() []string {
	hosts := config.PlaintextHosts(p.Backups)
	for _, t := range p.Entries {
		for _, system := range t.Systems {
			hosts = append(hosts, config.PlaintextHosts(system.URL)...)
		}
	}
	if !p.Kafka.UsesTLS() {
		for _, broker := range p.Kafka.Brokers {
			hosts = append(hosts, config.PlaintextHosts("kafka://"+broker)...)
		}
	}
	slices.Sort(hosts)
	return slices.Compact(hosts)
}
