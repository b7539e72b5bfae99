//go:build slow

package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// expressions are what dashboards and alerts ask Prometheus, by where it stands.
func expressions(t *testing.T) map[string]string {
	t.Helper()
	found := map[string]string{}
	for _, g := range readRules(t).Groups {
		for _, r := range g.Rules {
			found["alert "+r.Alert] = r.Expr
		}
	}
	files, err := filepath.Glob("../../../deploy/grafana/*.json")
	if err != nil || len(files) == 0 {
		t.Fatalf("there are no dashboards: %v", err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		var board struct {
			Panels []struct {
				Title   string
				Targets []struct{ Expr string }
			}
			Templating struct {
				List []struct{ Name, Definition string }
			}
		}
		if err := json.Unmarshal(text, &board); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		for _, p := range board.Panels {
			for _, target := range p.Targets {
				found[filepath.Base(file)+", "+p.Title+": "+target.Expr] = target.Expr
			}
		}
		for _, v := range board.Templating.List {
			found[filepath.Base(file)+", variable "+v.Name] = v.Definition
		}
	}
	return found
}

var (
	quoted     = regexp.MustCompile(`"[^"]*"`)
	grouping   = regexp.MustCompile(`\b(by|on|without|group_right|group_left) ?\([^)]*\)`)
	metricName = regexp.MustCompile(`\b(payhub|zeebe|atomix|grpc|go|process)_[a-z0-9_]+`)
	matchers   = regexp.MustCompile(`\{[^}]*\}`)
)

// checkExpressions tells which metrics dashboards and alerts ask for that are not known.
func checkExpressions(t *testing.T, known func(name string) bool) {
	t.Helper()
	for where, expression := range expressions(t) {
		plain := grouping.ReplaceAllString(matchers.ReplaceAllString(quoted.ReplaceAllString(expression, ""), ""), "")
		names := metricName.FindAllString(plain, -1)
		if len(names) == 0 && !strings.Contains(plain, "up") && plain != "" {
			t.Errorf("%s asks for no metric: %s", where, expression)
		}
		for _, name := range names {
			if base := regexp.MustCompile(`_(bucket|sum|count)$`).ReplaceAllString(name, ""); !known(name) && !known(base) {
				t.Errorf("%s asks for %s, which payhub does not have", where, name)
			}
		}
	}
}

// promtool runs Prometheus' own checks, in the folder of the rules. It gives what they complain of.
func promtool(t *testing.T, input string, args ...string) (complaints string) {
	t.Helper()
	tool, err := exec.LookPath("promtool")
	if err != nil {
		t.Skip("promtool is not installed (apt-get install prometheus): it checks nothing")
	}
	run := exec.Command(tool, args...)
	run.Dir, run.Stdin = filepath.Dir(rulesFile), strings.NewReader(input)
	out, err := run.CombinedOutput()
	if err == nil {
		return ""
	}
	return fmt.Sprintf("promtool %s: %v\n%s", strings.Join(args, " "), err, out)
}

func TestAlertRulesSayWhatTheyShould(t *testing.T) {
	for _, args := range [][]string{{"check", "rules", "payhub.rules.yml"}, {"test", "rules", "payhub.rules.test.yml"}} {
		if complaints := promtool(t, "", args...); complaints != "" {
			t.Error(complaints)
		}
	}
}

// What dashboards ask is checked as rules are: each question is a group, by whose name it is found again.
func TestDashboardsAskWhatPrometheusUnderstands(t *testing.T) {
	type rule struct {
		Record string `json:"record"`
		Expr   string `json:"expr"`
	}
	type group struct {
		Name  string `json:"name"`
		Rules []rule `json:"rules"`
	}
	var groups []group
	for where, expression := range expressions(t) {
		if strings.Contains(where, ".json, ") && !strings.Contains(where, ", variable ") {
			groups = append(groups, group{where, []rule{{"asked", strings.ReplaceAll(expression, "$__rate_interval", "5m")}}})
		}
	}
	text, err := json.Marshal(map[string]any{"groups": groups})
	file := filepath.Join(t.TempDir(), "asked.json")
	if err = errors.Join(err, os.WriteFile(file, text, 0o600)); err != nil || len(groups) == 0 {
		t.Fatalf("%d questions, %v", len(groups), err)
	}
	if complaints := promtool(t, "", "check", "rules", file); complaints != "" {
		t.Error(complaints)
	}
}
