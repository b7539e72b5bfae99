package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestInboxKeyPrintsOnlyTheHubsKey(t *testing.T) {
	data := t.TempDir()
	file := filepath.Join(data, "hub.key")
	environ := []string{"PAYHUB_HUB_KEY=" + file}
	if r := payhub(environ, "inbox", "key"); r.code == 0 || !strings.Contains(r.err, "the hub's key is missing") {
		t.Errorf("without a key: %+v", r)
	}
	if _, err := os.Stat(file); err == nil {
		t.Error("a key was generated")
	}
	generated := payhub(nil, "inbox", "key", "--data", data)
	if r := payhub(environ, "inbox", "key"); r.code != 0 || r.out != generated.out {
		t.Errorf("got %+v, want %s", r, generated.out)
	}
	if r := payhub(environ, "inbox", "key", "--pem"); !strings.Contains(r.out, "PUBLIC KEY-----\nMCowBQYDK2VwAyEA"+generated.out) {
		t.Errorf("as PEM: %+v", r)
	}
}
