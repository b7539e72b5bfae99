package install

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
)

// archiveRetention is backup.archiveRetention of a new installation.
const archiveRetention = "87600h"

// Kafka describes the cluster that gets the audit stream. It is unused without Brokers.
type Kafka struct {
	Brokers []string
	// TLS without a CA trusts the system's roots. CA, Cert and Key are PEM, and each implies TLS.
	TLS           bool
	CA, Cert, Key []byte
	// Mechanism, User and Password are those of SASL.
	Mechanism, User, Password string
	// Replication is 0 for the default.
	Replication int
	// Retention is a duration, or "forever".
	Retention string
}

// The files of TLS in a node's folder.
const kafkaCA, kafkaCert, kafkaKey = "kafka-ca.crt", "kafka.crt", "kafka.key"

func (k Kafka) validate() error {
	mechanisms := []string{"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"}
	usesSASL := k.Mechanism != "" || k.User != "" || k.Password != ""
	hasOptions := usesSASL || k.UsesTLS() || k.Replication != 0 || k.Retention != archiveRetention
	retention, err := time.ParseDuration(k.Retention)
	switch {
	case len(k.Brokers) == 0 && hasOptions:
		return errors.New("--kafka is missing: the other --kafka flags need brokers")
	case k.Retention != "forever" && (err != nil || retention < time.Millisecond):
		return fmt.Errorf("--kafka-retention is %q: must be a duration such as 8760h, or forever", k.Retention)
	case k.Replication < 0 || k.Replication > math.MaxInt16:
		return fmt.Errorf("--kafka-replication is %d, which is not a number of replicas", k.Replication)
	case usesSASL && !slices.Contains(mechanisms, k.Mechanism):
		return fmt.Errorf("--kafka-sasl is %q: must be %s", k.Mechanism, strings.Join(mechanisms, ", "))
	case usesSASL && (k.User == "" || k.Password == ""):
		return errors.New("--kafka-sasl needs --kafka-user and --kafka-password-file")
	case strings.ContainsAny(k.Password, "'\r\n"):
		return errors.New("the password in --kafka-password-file must have no single quote or line break")
	case k.CA != nil && !x509.NewCertPool().AppendCertsFromPEM(k.CA):
		return errors.New("--kafka-ca has no certificate in PEM")
	}
	if k.Cert == nil && k.Key == nil {
		return nil
	}
	if _, err := tls.X509KeyPair(k.Cert, k.Key); err != nil {
		return fmt.Errorf("--kafka-cert and --kafka-key: %w", err)
	}
	return nil
}

// UsesTLS reports whether the connections are encrypted.
func (k Kafka) UsesTLS() bool { return k.TLS || k.CA != nil || k.Cert != nil || k.Key != nil }

// Files returns what each node needs for TLS, by the file's name.
func (k Kafka) Files() map[string][]byte {
	files := map[string][]byte{}
	if k.CA != nil {
		files[kafkaCA] = k.CA
	}
	if k.Cert != nil {
		files[kafkaCert], files[kafkaKey] = k.Cert, k.Key
	}
	return files
}

// TLSSettings returns an exporter's setting tls, for a node that has those files in a folder.
func (k Kafka) TLSSettings(folder string) map[string]string {
	settings := map[string]string{}
	if k.CA != nil {
		settings["ca"] = folder + "/" + kafkaCA
	}
	if k.Cert != nil {
		settings["cert"], settings["key"] = folder+"/"+kafkaCert, folder+"/"+kafkaKey
	}
	return settings
}

// Replicas returns the replication factor of new topics, or 0 for the brokers' default. A cluster with fewer brokers cannot create them.
func (k Kafka) Replicas() int {
	const usual = 3
	if k.Replication == 0 && len(k.Brokers) >= usual {
		return usual
	}
	return k.Replication
}

// MinInSyncReplicas is a majority, unless writes would then stop when one broker is down.
func (k Kafka) MinInSyncReplicas() int { return max(1, min(k.Replicas()/2+1, k.Replicas()-1)) }
