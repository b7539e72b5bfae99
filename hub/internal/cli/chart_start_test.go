//go:build slow

package cli

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/platform/certificate/certificatetest"
	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/internal/testkit"
)

const outsideValues = `{"replicas":1,"keys":{"bank":"bank-tls"},
"scheme":{"enabled":true,"from":[{"podSelector":{}}],"service":{"type":"LoadBalancer"}},"callbacks":{"enabled":true,"from":[{"podSelector":{}}]},
"config":{"engine":{"partitions":1,"replicationFactor":1},"scheme":{"security":{"names":["switch"]}},"hub":{"tenants":[
{"id":"greenbank","scheme":"mojaloop","mojaloop":{"hub":"https://0.0.0.0:1","unsigned":true,
"secret":"0123456789abcdef0123456789abcdef","tls":{"ca":"/etc/payhub/keys/bank/ca.crt"}}}]}}}`

// A node starts with the rendered configuration and environment. Its paths are moved below a temporary folder that holds only
// the pod's mounts, and its addresses to free loopback ports.
func TestANodeStartsWithTheChartsConfiguration(t *testing.T) {
	pod, configuration := renderOutside(t)
	root, ports := t.TempDir(), map[string]string{}
	local := func(text string) string {
		text = strings.NewReplacer("/etc/payhub", root+"/etc/payhub", "/var/lib/payhub", root+"/var/lib/payhub").Replace(text)
		return regexp.MustCompile(`(0\.0\.0\.0|\$\(POD_IP\)|[\w.-]+\.svc):\d+`).ReplaceAllStringFunc(text, func(address string) string {
			_, port, _ := strings.Cut(address, ":")
			if ports[port] == "" {
				var err error
				if ports[port], err = freeport.Address("127.0.0.1"); err != nil {
					t.Fatal(err)
				}
			}
			return ports[port]
		})
	}
	authority := certificatetest.NewAuthority(t, "cluster")
	pair := authority.Issue(t, certificatetest.Options{Name: "payhub", DNS: []string{"localhost"}, IPs: []net.IP{net.IPv4(127, 0, 0, 1)}})
	for _, mount := range pod.VolumeMounts {
		if err := os.MkdirAll(local(mount.Path), 0o700); err != nil {
			t.Fatal(err)
		}
		if mount.Name != "data" {
			pair.Write(t, local(mount.Path), authority)
		}
	}
	certificatetest.Replace(t, filepath.Join(root, "etc/payhub/config/payhub.yaml"), []byte(local(configuration)))
	environ := chartEnvironment()
	for _, v := range pod.Env {
		if v.Value != "" {
			environ = append(environ, v.Name+"="+local(v.Value))
		}
	}

	ctx, stop := context.WithCancel(t.Context())
	log, ended := &lines{}, make(chan int)
	go func() { ended <- Run(ctx, strings.Fields(local(strings.Join(pod.Args, " "))), environ, log, log) }()
	defer func() {
		if stop(); <-ended != 0 || t.Failed() {
			t.Errorf("the node's log:\n%s", log)
		}
	}()
	probe := strings.Fields(local(strings.Join(pod.ReadinessProbe.Exec.Command[1:], " ")))
	testkit.Eventually(t, "the readiness probe passes", func() bool {
		return payhub([]string{"PAYHUB_MANAGEMENT_ADDRESS=" + ports["9600"]}, probe...).code == 0
	})
	for _, port := range []string{"8443", "8444"} {
		connection, err := net.Dial("tcp", ports[port])
		if err != nil {
			t.Fatalf("port %s: %v", port, err)
		}
		connection.Close()
	}
}

// renderOutside renders the chart with both outside listeners, and checks their ports, rules and volumes.
func renderOutside(t *testing.T) (pod container, configuration string) {
	rendered := map[string]string{}
	for _, m := range renderChart(t, outsideValues) {
		rendered[m.Kind] += m.text
		configuration += m.Data["payhub.yaml"]
		if m.Kind == "StatefulSet" {
			pod = m.Spec.Template.Spec.Containers[0]
		}
	}
	for kind, parts := range map[string][]string{
		"Service":       {"port: 8443, targetPort: scheme", "port: 8444, targetPort: callbacks", "type: LoadBalancer"},
		"NetworkPolicy": {"[{port: scheme}]", "[{port: callbacks}]"},
		"StatefulSet":   {"name: scheme, containerPort: 8443", "name: callbacks, containerPort: 8444", "secretName: payhub-scheme-tls", "secretName: bank-tls"},
		"ConfigMap":     {"0.0.0.0:8443", "0.0.0.0:8444"},
	} {
		for _, part := range parts {
			if !strings.Contains(rendered[kind], part) {
				t.Errorf("no %s has %q", kind, part)
			}
		}
	}
	return pod, configuration
}
