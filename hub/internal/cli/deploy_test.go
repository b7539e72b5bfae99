package cli

import (
	"os"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
)

// rulesFile has the alert rules.
const rulesFile = "../../../deploy/prometheus/payhub.rules.yml"

// alertRules are the groups of the rules' file.
type alertRules struct {
	Groups []struct {
		Rules []struct {
			Alert, Expr string
			Annotations map[string]string
		}
	}
}

func readRules(t *testing.T) (rules alertRules) {
	t.Helper()
	text, err := os.ReadFile(rulesFile)
	if err == nil {
		err = yaml.Unmarshal(text, &rules)
	}
	if err != nil || len(rules.Groups) == 0 {
		t.Fatalf("%s cannot be read: %v", rulesFile, err)
	}
	return rules
}

func TestEachAlertHasItsPage(t *testing.T) {
	page, err := os.ReadFile("../../../docs/guides/operate/alerts.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, g := range readRules(t).Groups {
		for _, r := range g.Rules {
			_, anchor, _ := strings.Cut(r.Annotations["runbook_url"], "docs/guides/operate/alerts.md#")
			if anchor != strings.ToLower(r.Alert) || !strings.Contains(string(page), "### "+r.Alert+"\n") {
				t.Errorf("%s leads to %q: it should lead to its section of docs/guides/operate/alerts.md", r.Alert, r.Annotations["runbook_url"])
			}
		}
	}
}
