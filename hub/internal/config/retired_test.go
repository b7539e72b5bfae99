package config

import (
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
			case want == "" && (err != nil || !loaded.Retired["hub.defaultFlows"]):
				t.Errorf("%s in %+v is not accepted: %v", value, sources, err)
			case want != "" && (err == nil || !strings.Contains(err.Error(), want)):
				t.Errorf("%s in %+v: %v, want the line to add", value, sources, err)
			}
		}
	}
}
