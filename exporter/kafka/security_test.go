//go:build integration || slow

package kafka_test

import (
	"crypto/tls"
	"encoding/pem"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/twmb/franz-go/pkg/kfake"
)

// TestLogInOverTLS also looks for the password in what an operator sees when it is wrong.
func TestLogInOverTLS(t *testing.T) {
	server := httptest.NewTLSServer(nil) // for its certificate
	defer server.Close()
	ca := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, mechanism := range []string{"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"} {
		t.Run(mechanism, func(t *testing.T) {
			cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.EnableSASL(), kfake.Superuser(mechanism, "payhub", "s3cret-canary"),
				kfake.TLS(&tls.Config{Certificates: server.TLS.Certificates}))
			if err != nil {
				t.Fatal(err)
			}
			defer cluster.Close()
			settings := kafka.Settings{
				Brokers: cluster.ListenAddrs(), TLS: &kafka.TLS{CA: ca}, SASL: &kafka.SASL{Mechanism: mechanism, User: "payhub", Password: "s3cret-canary"},
			}
			sink, _ := open(t, settings, audit.Head{})
			if err := sink.Deliver(t.Context(), chain(audit.Head{}, 5, 0)); err != nil {
				t.Fatal(err)
			}
			settings.SASL = &kafka.SASL{Mechanism: mechanism, User: "payhub", Password: "wrong-canary"}
			sinks, err := kafka.Sinks(settings)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := sinks().Open(t.Context(), stream, audit.Head{}); err == nil || strings.Contains(err.Error(), "canary") {
				t.Errorf("with a wrong password the error is %v", err)
			}
		})
	}
}
