package config

import (
	"strings"
	"testing"
)

// serviceLinks returns the variables that the kubelet injects for a Service.
func serviceLinks(service string) []string {
	return strings.Fields(strings.ReplaceAll(`S_SERVICE_HOST=10.0.0.7 S_SERVICE_PORT=8080 S_SERVICE_PORT_GOSSIP_UDP=26502
		S_PORT=tcp://10.0.0.7:8080 S_PORT_8080_TCP=tcp://10.0.0.7:8080 S_PORT_8080_TCP_PROTO=tcp S_PORT_8080_TCP_PORT=8080
		S_PORT_8080_TCP_ADDR=10.0.0.7 S_PORT_26502_UDP=udp://10.0.0.7:26502 S_PORT_9_SCTP_PROTO=sctp`, "S_", service+"_"))
}

func TestKubernetesServiceLinksAreIgnored(t *testing.T) {
	for _, service := range []string{"PAYHUB", "PAYHUB_NODES", "PAYHUB_POSTGRESQL_HL", "PAYHUB_HTTP"} {
		c, err := load(t, "", append(serviceLinks(service), "PAYHUB_ENGINE_PARTITIONS=3"), nil)
		if err != nil || c.Engine.Partitions != 3 {
			t.Errorf("service %s: %v", service, err)
		}
	}
}

func TestMisspelledVariablesAreStillRejected(t *testing.T) {
	for _, entry := range []string{"PAYHUB_HTTP_PORT=8080", "PAYHUB_PORT=8080", "PAYHUB_ENGINE_PARTITION=3"} {
		if _, err := load(t, "", []string{entry}, nil); err == nil || !strings.Contains(err.Error(), "unknown variable") {
			t.Errorf("%s: %v", entry, err)
		}
	}
}
