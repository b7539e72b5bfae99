package cli

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/payhub/payhub/internal/testkit"
)

// test/years runs the commands of these Jobs.
func TestTheChartRestoresWithTheValuesOfInit(t *testing.T) {
	testkit.Integration(t)
	dir := initInto(t, initDatabase+" --target helm --image payhub:1 --backups s3://backups?region=eu-west-1")
	values, err := yaml.YAMLToJSON([]byte(readInitFile(t, dir, "values.yaml") + "\nrestore: {enabled: true, replayFlags: [--accept-loss]}"))
	if err != nil {
		t.Fatal(err)
	}
	var commands []string
	rendered := map[string]string{}
	for _, m := range renderChart(t, string(values)) {
		rendered[m.Kind] += m.text
		if m.Kind == "StatefulSet" && m.Spec.Replicas != 0 {
			t.Errorf("%d nodes run during a restore", m.Spec.Replicas)
		}
		if pod := m.Spec.Template.Spec; m.Kind == "Job" {
			for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
				commands = append(commands, strings.Join(c.Args, " "))
			}
		}
	}
	const archive = "--from s3://backups?region=eu-west-1 --identity /etc/payhub/restore/backup-key.txt"
	const schema = "postgres://payhub@db.invalid/payhub?search_path=payhub_"
	want := []string{"backup replay " + archive + " --public-key /etc/payhub/restore/audit.pub --work /var/lib/payhub --store " +
		schema + "operations --tail " + schema + "previous --accept-loss"}
	for node := range 3 {
		const restore = "backup restore %s --data /var/lib/payhub --replace --node-id %d --cluster-size 3 --replication-factor 3"
		want = append(want, fmt.Sprintf(restore, archive, node))
		claim := fmt.Sprint("data-payhub-", node)
		if !strings.Contains(rendered["Job"], "claimName: "+claim) || !strings.Contains(rendered["PersistentVolumeClaim"], "name: "+claim) {
			t.Errorf("the claim %s is not created and mounted", claim)
		}
	}
	if !slices.Equal(commands, want) {
		t.Errorf("the Jobs run\n%s\nwant\n%s", strings.Join(commands, "\n"), strings.Join(want, "\n"))
	}

	out, _ := exec.Command("../../../test/helm/render", "../../../deploy/helm/payhub", `{"restore":{"enabled":true}}`).CombinedOutput()
	if !strings.Contains(string(out), "a restore needs config.backup.store") {
		t.Errorf("a restore without backups is rendered: %.300s", out)
	}
}
