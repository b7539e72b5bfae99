package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
)

func TestInboxKeyPrintsOnlyTheHubsKey(t *testing.T) {
	data := testkit.SigningKey(t, t.TempDir(), "hub.key")
	environ := []string{"PAYHUB_HUB_KEY=" + filepath.Join(data, "hub.key")}
	printed := payhub(nil, "inbox", "key", "--data", data)
	if r := payhub(environ, "inbox", "key"); r.code != 0 || r.out != printed.out {
		t.Errorf("got %+v, want %s", r, printed.out)
	}
	if r := payhub(environ, "inbox", "key", "--pem"); !strings.Contains(r.out, "PUBLIC KEY-----\nMCowBQYDK2VwAyEA"+printed.out) {
		t.Errorf("as PEM: %+v", r)
	}
}
