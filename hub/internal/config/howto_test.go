package config_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/server"
)

// What a how-to has people write into payhub.yaml is accepted as it stands there.
func TestConfigurationsOfHowtosAreAccepted(t *testing.T) {
	pages, err := filepath.Glob("../../../docs/guides/*/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatal(err, "no how-to is found")
	}
	pages = append(pages, "../../../docs/compatibility/payment-hub-ee.md")
	made := strings.NewReplacer("THE OUTPUT OF openssl rand -base64 32", "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=")
	found := 0
	for _, page := range pages {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for i, block := range strings.Split(string(text), "```yaml\n")[1:] {
			found++
			block, _, _ = strings.Cut(block, "```")
			file := filepath.Join(t.TempDir(), "payhub.yaml")
			if err := os.WriteFile(file, []byte(made.Replace(block)), 0o600); err != nil {
				t.Fatal(err)
			}
			isForDev := filepath.Base(page) == "payment-hub-ee.md" && i == 0 // Its tenants join the simulated switch.
			if _, err := config.Load(config.Sources{File: file, Simulators: isForDev, Validate: server.ValidateTenants}); err != nil {
				t.Errorf("%s, configuration %d: %v", filepath.Base(page), i+1, err)
			}
		}
	}
	if found < 4 {
		t.Errorf("only %d configurations are found", found)
	}
}
