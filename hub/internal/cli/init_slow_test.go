//go:build slow

package cli

import (
	"testing"

	"github.com/goccy/go-yaml"
)

func TestTheChartAcceptsTheValuesOfInit(t *testing.T) {
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	dir := initInto(t, initDatabase+" --target helm --image registry.invalid:5000/payhub:1.2.3 --backups s3://backups?region=eu-west-1")
	values, err := yaml.YAMLToJSON([]byte(readInitFile(t, dir, "values.yaml")))
	if err != nil {
		t.Fatal(err)
	}
	var configuration string
	for _, m := range renderChart(t, string(values)) {
		configuration += m.Data["payhub.yaml"]
	}
	secrets := dir + "/secrets"
	checkInitConfig(t, configuration, "/etc/payhub/keys/payhub", secrets,
		"/etc/payhub/tls/tls", secrets+"/gateway", "/etc/payhub/tls/ca", secrets+"/clients-ca")
}
