package main

import "testing"

func TestPackagesHaveTheManual(t *testing.T) {
	t.Chdir("../..")
	installed := new(release).installed("usr")
	if installed.err != nil {
		t.Fatal(installed.err)
	}
	files := []string{
		"CHANGELOG.md", "docs/concepts/payment-lifecycle.md", "docs/images/console-demo.png", "hub/internal/clients/v1/rest/openapi.yaml",
	}
	for _, file := range files {
		if len(installed.entries["usr/share/doc/payhub/"+file].content) == 0 {
			t.Errorf("%s is missing", file)
		}
	}
}

func TestThePackagesHaveTheChartTheAlertsAndTheDashboards(t *testing.T) {
	t.Chdir("../..")
	files := newTree()
	files.addDeployment("share")
	for _, name := range []string{"helm/payhub/templates/_helpers.tpl", "prometheus/payhub.rules.yml", "grafana/payhub-payments.json"} {
		if len(files.entries["share/"+name].content) == 0 {
			t.Errorf("%s is missing: %v", name, files.err)
		}
	}
}
