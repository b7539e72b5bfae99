//go:build slow

package cli

import (
	"fmt"
	"os/exec"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
)

// podSpec has the placement and the mounts of a pod.
type podSpec struct {
	Affinity struct {
		Avoids  any `yaml:"podAntiAffinity"`
		Follows any `yaml:"podAffinity"`
	}
	Tolerations  any
	NodeSelector any `yaml:"nodeSelector"`
	Spread       any `yaml:"topologySpreadConstraints"`
	Volumes      []any
	Containers   []struct {
		Image     string
		Resources any
		EnvFrom   any   `yaml:"envFrom"`
		Mounts    []any `yaml:"volumeMounts"`
	}
}

// expectLike compares a Job with a node. Only a placeholder has the node's placement, and the other Job follows it.
func (job podSpec) expectLike(t *testing.T, node podSpec, isPlaceholder bool) {
	t.Helper()
	parts := func(p podSpec) []any {
		c := p.Containers[0]
		all := slices.Concat([]any{p.NodeSelector, p.Tolerations, c.Image, c.EnvFrom}, c.Mounts, p.Volumes)
		if isPlaceholder {
			return append(all, p.Affinity.Avoids, p.Spread, c.Resources)
		}
		return all
	}
	for _, part := range parts(node) {
		if part == nil || !slices.ContainsFunc(parts(job), func(own any) bool { return reflect.DeepEqual(own, part) }) {
			t.Errorf("a Job lacks this part of the nodes' pods: %v", part)
		}
	}
}

// expectOrder checks that a placeholder waits for the one before it, and that a restore runs on the machine of its own.
func (job podSpec) expectOrder(t *testing.T, node int, isPlaceholder bool) {
	t.Helper()
	leader, topology := node, "hostname"
	if isPlaceholder {
		leader, topology = node-1, "os"
	}
	follows := regexp.MustCompile(fmt.Sprintf(`payhub/job:place-%d-.*topologyKey:kubernetes.io/%s`, leader, topology))
	if got := fmt.Sprint(job.Affinity.Follows); follows.MatchString(got) != (leader >= 0) {
		t.Errorf("a Job of node %d follows %s, want %s", node, got, follows)
	}
}

// test/years runs the commands of these Jobs.
func TestTheChartRestoresWithTheValuesOfInit(t *testing.T) {
	digest := "sha256:" + strings.Repeat("0", 64)
	dir := initInto(t, initDatabase+" --target helm --image payhub:1@"+digest+" --backups s3://backups?region=eu-west-1")
	const further = "\nrestore: {enabled: true, replayFlags: [--accept-loss]}\nnodeSelector: {pool: a}\ntolerations: [{operator: Exists}]"
	values, err := yaml.YAMLToJSON([]byte(readInitFile(t, dir, "values.yaml") + further))
	if err != nil {
		t.Fatal(err)
	}
	var commands, claims []string
	var node podSpec
	var jobs []podSpec
	for _, m := range renderChart(t, string(values)) {
		var object struct {
			Metadata struct{ Name string }
			Spec     struct{ Template struct{ Spec podSpec } }
		}
		// The placeholders avoid each other, as the nodes do.
		asNode := strings.NewReplacer("name: payhub-restore\n", "name: payhub\n", "app.kubernetes.io/component: placeholder", "")
		if err := yaml.Unmarshal([]byte(asNode.Replace(m.text)), &object); err != nil {
			t.Fatal(err)
		}
		switch pod := m.Spec.Template.Spec; m.Kind {
		case "PersistentVolumeClaim":
			claims = append(claims, object.Metadata.Name)
		case "StatefulSet":
			if node = object.Spec.Template.Spec; m.Spec.Replicas != 0 {
				t.Errorf("%d nodes run during a restore", m.Spec.Replicas)
			}
		case "Job":
			jobs = append(jobs, object.Spec.Template.Spec)
			for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
				commands = append(commands, strings.Join(c.Args, " "))
			}
		}
	}
	const archive = "--from s3://backups?region=eu-west-1 --public-key /etc/payhub/restore/audit.pub " +
		"--identity /etc/payhub/restore/backup-key.txt"
	const schema = "postgres://payhub@db.invalid/payhub?search_path=payhub_"
	const replay = "backup replay " + archive + " --work /var/lib/payhub --store " + schema + "operations&sslmode=verify-full --accept-loss"
	want := []string{replay + " --print-members"}
	for id := range 3 {
		if want = append(want, "idle"); id == 0 {
			want = append(want, replay)
		}
		const restore = "backup restore %s --data /var/lib/payhub --replace --node-id %d --cluster-size 3 --replication-factor 3"
		want = append(want, fmt.Sprintf(restore, archive, id))
	}
	if !slices.Equal(commands, want) {
		t.Fatalf("the Jobs run\n%s\nwant\n%s", strings.Join(commands, "\n"), strings.Join(want, "\n"))
	}
	if len(claims) != 6 || !strings.HasSuffix(node.Containers[0].Image, "payhub:1@"+digest) {
		t.Errorf("the claims are %q, and the image is %s", claims, node.Containers[0].Image)
	}
	for i, job := range jobs[1:] { // The first one runs beside the nodes, and has none of their claims.
		job.expectLike(t, node, i%2 == 0)
		job.expectOrder(t, i/2, i%2 == 0)
		for _, claim := range claims[i/2*2:][:2] {
			if !strings.Contains(fmt.Sprint(job.Volumes), "claimName:"+claim) {
				t.Errorf("a Job of node %d lacks the claim %s", i/2, claim)
			}
		}
	}

	out, _ := exec.Command("../../../test/helm/render", "../../../deploy/helm/payhub", `{"restore":{"enabled":true}}`).CombinedOutput()
	if !strings.Contains(string(out), "a restore needs config.backup.store") {
		t.Errorf("a restore without backups is rendered: %.300s", out)
	}
}
