//go:build slow

package years

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

var containerArgs = regexp.MustCompile(`(?m)^ +args: (\[.*\])$`)

// restoreJobs returns the commands of the chart's Jobs, for the site's configuration.
func (s *site) restoreJobs() (commands []string) {
	text, err := os.ReadFile(s.path("node-0/payhub.yaml"))
	must(s.t, err)
	config, err := yaml.YAMLToJSON(text)
	must(s.t, err)
	values := fmt.Sprintf(`{"replicas":1,"restore":{"enabled":true},"config":%s}`, config)
	out, err := exec.Command(filepath.Join(dev.Root(), "test/helm/render"), filepath.Join(dev.Root(), "deploy/helm/payhub"), values).Output()
	must(s.t, err)
	var chart struct{ Manifests map[string]string }
	must(s.t, json.Unmarshal(out, &chart))
	secret := strings.NewReplacer("/etc/payhub/restore/audit.pub", s.path("audit.pub"), "/etc/payhub/restore", s.path("offline"))
	for _, match := range containerArgs.FindAllStringSubmatch(chart.Manifests["payhub/templates/restore.yaml"], -1) {
		var args []string
		must(s.t, json.Unmarshal([]byte(match[1]), &args))
		if args[0] != "idle" { // A placeholder never ends.
			commands = append(commands, secret.Replace(strings.Join(args, " ")))
		}
	}
	return commands
}

func TestTheJobsOfTheChartRestoreAHub(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSite(t, "")
		s.open()
		time.Sleep(65 * time.Second)
		s.pay()
		before := s.books()
		time.Sleep(2 * time.Second)
		s.stop()
		s.loseEngine()
		t.Setenv("TMPDIR", s.path("absent")) // A pod's root is read-only.
		for _, command := range s.restoreJobs() {
			s.run("", command)
		}
		s.start()
		s.act("backup recover")
		s.expectBooks(before)
	})
}
