package config

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestARetiredKeyLoadsOnlyWithTheValueThatRemains(t *testing.T) {
	for value, want := range map[string]string{"legs": "", "released": "flows: {payment-transfer: local-transfer}"} {
		file := filepath.Join(t.TempDir(), "payhub.yaml")
		if err := os.WriteFile(file, []byte("hub:\n  defaultFlows: "+value+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		for _, sources := range []Sources{{File: file}, {Environ: []string{"PAYHUB_HUB_DEFAULT_FLOWS=" + value}}} {
			switch loaded, err := Load(sources); {
			case want == "" && (err != nil || loaded.Retired["hub.defaultFlows"] == ""):
				t.Errorf("%s in %+v is not accepted: %v", value, sources, err)
			case want != "" && (err == nil || !strings.Contains(err.Error(), want)):
				t.Errorf("%s in %+v: %v, want the line to add", value, sources, err)
			}
		}
	}
}

func TestARetiredSwitchLoadsOnlyIfItIsOn(t *testing.T) {
	for value, loads := range map[string]bool{"true": true, "TRUE": true, "1": true, "false": false} {
		for key, variable := range map[string]string{"likeCamunda": "LIKE_CAMUNDA", "checkTokenHosts": "CHECK_TOKEN_HOSTS"} {
			file := filepath.Join(t.TempDir(), "payhub.yaml")
			if err := os.WriteFile(file, []byte("connectors:\n  http:\n    "+key+": "+value+"\n"), 0o600); err != nil {
				t.Fatal(err)
			}
			for _, sources := range []Sources{{File: file}, {Environ: []string{"PAYHUB_CONNECTORS_HTTP_" + variable + "=" + value}}} {
				if _, err := Load(sources); (err == nil) != loads || !loads && !strings.Contains(err.Error(), key+" is gone") {
					t.Errorf("%s: %s in %+v: %v", key, value, sources, err)
				}
			}
		}
	}
}

func TestARetiredKeyOfATenant(t *testing.T) {
	const (
		remaining = `{id: a, Checks: {strict: true, knownPayers: "true"}, duplicateBatches: hold, ` +
			`rails: [{id: r, kind: http, url: "https://r.example", holdReportsLikeRows: true}]}`
		outdated = `{id: b, checks: {strictHooks: false}, duplicateBatches: report}`
	)
	load := func(tenants string) (*Loaded, error) {
		return Load(Sources{Environ: []string{"PAYHUB_HUB_TENANTS=[" + tenants + "]"}})
	}
	node, err := load(remaining)
	if err != nil {
		t.Fatal(err)
	}
	if err := node.Document().CheckSecrets(Kinds{}); err != nil {
		t.Errorf("config apply rejects the values that remain: %v", err)
	}
	const file = "hub: {tenants: [" + remaining + ", " + outdated + "]}"
	stored, err := DecodeDocument(file)
	if err != nil {
		t.Fatal(err)
	}
	upgraded, err := node.WithDocument(stored)
	if err != nil || upgraded.Outdated["a"] != nil {
		t.Fatalf("stored settings stop the node, or another tenant: %v", err)
	}
	_, atStart := load(outdated)
	_, _, atApply := ParseDocument("tenants.yaml", []byte(file))
	for where, err := range map[string]error{"a file": atStart, "config apply": atApply, "stored settings": upgraded.Outdated["b"]} {
		if text := fmt.Sprint(err); !strings.Contains(text, "checks.strictHooks is gone") || !strings.Contains(text, "duplicateBatches is gone") {
			t.Errorf("%s: %v, want what has changed", where, err)
		}
	}
}
