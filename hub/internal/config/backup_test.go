package config

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func loadYAML(t *testing.T, text string, s Sources) (*Loaded, error) {
	t.Helper()
	s.File = filepath.Join(t.TempDir(), "payhub.yaml")
	if err := os.WriteFile(s.File, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return Load(s)
}

const statedBackups = "backup: {store: /backups, interval: 0s, archive: none, recipients: []}\n"

func TestALedgerOutsideTheBackupsMustBeStated(t *testing.T) {
	const line = "accountSystem: {kind: ledger}"
	const stated = "hub: {tenants: [{id: a, " + line + "}, {id: b, accountSystem: {url: 'postgres://db/b?sslmode=require'}}]}"
	if _, err := loadYAML(t, statedBackups+"hub: {tenants: [a]}", Sources{}); err == nil || !strings.Contains(err.Error(), line) {
		t.Errorf("a bare tenant in the file: %v", err)
	}
	if _, err := loadYAML(t, statedBackups+"hub: {tenants: [a]}", Sources{Simulators: true}); err != nil {
		t.Errorf("a bare tenant in payhub dev: %v", err)
	}
	loaded, err := loadYAML(t, statedBackups+stated, Sources{})
	if err != nil {
		t.Fatal(err)
	}
	stored, err := loaded.WithDocument(append(loaded.Document(), map[string]any{"id": "c"}))
	if err != nil || len(stored.Outdated) != 1 || !strings.Contains(fmt.Sprint(stored.Outdated["c"]), line) {
		t.Errorf("a bare tenant in stored settings: %v, %+v", err, stored)
	}
}

func TestABackupStoreNeedsItsChoices(t *testing.T) {
	for text, want := range map[string]string{
		"backup: {store: /backups}": "[backup.interval backup.archive backup.recipients]", statedBackups: "[]", "log: {level: info}": "[]",
	} {
		loaded, err := loadYAML(t, text, Sources{})
		if err != nil {
			t.Fatal(err)
		}
		rejected := regexp.MustCompile(`(?m)^backup\.\w+`).FindAllString(fmt.Sprint(loaded.CheckBackupChoices()), -1)
		if fmt.Sprint(rejected) != want {
			t.Errorf("%s lacks %v, want %s", text, rejected, want)
		}
	}
}

func TestEachStoreHasItsOwnPreviousStore(t *testing.T) {
	const db = "postgres://hub@db/payhub?"
	for store, want := range map[string]string{
		"data/operations.db":                 "data/previous.db",
		db + "search_path=payhub_operations": db + "search_path=payhub_previous",
		db + "search_path=payhub":            db + "search_path=previous_payhub",
		db + "search_path=a,public":          db + "search_path=previous_a",
		db + "sslmode=require":               db + "search_path=previous_hub&sslmode=require",
		db + "options=-csearch_path%3Db":     db + "options=-csearch_path%3Db&search_path=previous_b",
	} {
		if got := PreviousStoreOf(store); got != want {
			t.Errorf("%s has %s, want %s", store, got, want)
		}
	}
}

func TestAStatedPreviousStoreMustBeTheDerivedOne(t *testing.T) {
	const onServer = "{store: 'postgres://hub:secret@db/payhub?sslmode=require&search_path=payhub_operations', " +
		"previousStore: 'postgres://hub@db/payhub?"
	for operations, want := range map[string]string{
		"{previousStore: ./data/previous.db}":                      "<nil>",
		"{store: none, previousStore: data/previous.db}":           "<nil>",
		onServer + "sslmode=require&search_path=payhub_previous'}": "<nil>",
		"{previousStore: tail.db}":                                 "now reads data/previous.db",
		onServer + "search_path=tail'}":                            "search_path=payhub_previous&sslmode=require. Create that schema",
	} {
		text := "engine: {data: data}\noperations: " + operations
		if _, err := loadYAML(t, text, Sources{}); !strings.Contains(fmt.Sprint(err), want) || strings.Contains(fmt.Sprint(err), "secret") {
			t.Errorf("%s: %v, want %s", operations, err, want)
		}
		if drill, err := loadYAML(t, text, Sources{Drill: "drill"}); err != nil || drill.Operations.PreviousStore != "drill/previous.db" {
			t.Errorf("%s in a drill: %v, %+v", operations, err, drill)
		}
	}
}
