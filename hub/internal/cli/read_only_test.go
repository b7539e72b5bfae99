package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestACommandThatReadsCreatesNothing(t *testing.T) {
	for command, wantError := range map[string]string{
		"audit key":                      "audit.key",
		"audit key --data DIR/data":      "audit.key",
		"inbox key":                      "hub.key",
		"inbox key --data DIR/data":      "hub.key",
		"audit verify --heads DIR/heads": "audit.key",
		"audit tail":                     "no such file",
		"audit replay --payment 1":       "audit.key",
		"audit export --dir DIR/out":     "audit.key",
		"config show":                    "",
		"backup list --from DIR/backups": "",

		"backup replay --from DIR/backups --dry-run --store DIR/store.db --tail DIR/tail.db": "audit.key",
	} {
		dir := t.TempDir()
		r := payhub([]string{
			"PAYHUB_ENGINE_DATA=" + filepath.Join(dir, "data"), "PAYHUB_EXPORTERS=[{kind: file, dir: " + filepath.Join(dir, "audit") + "}]",
			"PAYHUB_BACKUP_STORE=" + filepath.Join(dir, "backups"), "PAYHUB_MANAGEMENT_ADDRESS=127.0.0.1:1", "PAYHUB_ADDRESS=127.0.0.1:1",
		}, strings.Fields(strings.ReplaceAll(command, "DIR", dir))...)
		if wantError != "" && (r.code == 0 || !strings.Contains(r.err, wantError)) {
			t.Errorf("%s: %+v", command, r)
		}
		if created, err := os.ReadDir(dir); err != nil || len(created) > 0 {
			t.Errorf("%s has created %v (%v)", command, created, err)
		}
	}
}
