package nodes

import (
	"fmt"
	"os"
	"strings"

	"github.com/spf13/pflag"

	"github.com/payhub/payhub/hub/internal/cli/install"
)

func addKafkaFlags(f *pflag.FlagSet, k *install.Kafka) {
	f.StringSliceVar(&k.Brokers, "kafka", nil, "brokers that get the audit streams instead of --streams")
	f.StringVar(&k.Retention, "kafka-retention", "", "how long new topics keep records, or forever; default: as long as the log's archive")
	f.IntVar(&k.Replication, "kafka-replication", 0,
		"replication factor of new topics; default: 3 if --kafka lists three brokers or more, and else the brokers' default")
	f.BoolVar(&k.TLS, "kafka-tls", false, "connect to Kafka with TLS; --kafka-ca and --kafka-cert imply it")
	f.String("kafka-ca", "", "file with the CA of the brokers' certificates; default: the system's roots")
	f.String("kafka-cert", "", "file with the nodes' client certificate for Kafka")
	f.String("kafka-key", "", "file with the key of --kafka-cert")
	f.StringVar(&k.Mechanism, "kafka-sasl", "", "SASL mechanism: PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512")
	f.StringVar(&k.User, "kafka-user", "", "user for --kafka-sasl")
	f.String("kafka-password-file", "", "file with the password of --kafka-user")
}

// readKafkaFiles reads the files that the flags name.
func readKafkaFiles(f *pflag.FlagSet, k *install.Kafka) (err error) {
	var password []byte
	contents := map[string]*[]byte{"kafka-ca": &k.CA, "kafka-cert": &k.Cert, "kafka-key": &k.Key, "kafka-password-file": &password}
	for flag, content := range contents {
		if !f.Changed(flag) {
			continue
		}
		if *content, err = os.ReadFile(f.Lookup(flag).Value.String()); err != nil {
			return fmt.Errorf("--%s: %w", flag, err)
		}
	}
	k.Password = strings.TrimRight(string(password), "\r\n")
	return nil
}
