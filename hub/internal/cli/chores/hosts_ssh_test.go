//go:build integration || slow

package chores

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/internal/cli/install"
)

func TestDistributeKeepsAnEditOfTheMachine(t *testing.T) {
	machine := t.TempDir() // It takes the place of /etc/payhub.
	s, site, out := installed(t, install.Systemd, map[string]string{"ssh": "sed 's,/etc/payhub," + machine + ",g' | sh -eu; exit"})
	h := hosts{shell: s, site: site, distributes: true}
	write := func(file, text string) { must(t, os.WriteFile(file, []byte(text), 0o600)) }
	inFolder, onMachine := filepath.Join(s.dir, "node-0/payhub.yaml"), machine+"/payhub.yaml"
	write(machine+"/secrets.env", "")
	for _, c := range []struct {
		name, edit, accepted, folder, want, difference string
	}{
		{name: "an earlier release's machine differs", edit: "a", folder: "b", want: "a", difference: "-a\n+b\n"},
		{name: "it is equal", folder: "a", want: "a"},
		{name: "the folder has changed", folder: "b", want: "b"},
		{name: "the machine has changed", edit: "c", folder: "b", want: "c", difference: "-c\n+b\n"},
		{name: "both have changed", folder: "d", want: "c", difference: "-c\n+d\n"},
		{name: "the edit is given up", accepted: "c", folder: "d", want: "d"},
	} {
		for file, line := range map[string]string{onMachine: c.edit, onMachine + ".sent": c.accepted, inFolder: c.folder} {
			if line != "" {
				write(file, line+"\n")
			}
		}
		out.Reset()
		err := h.prepare(t.Context(), 0)
		got, _ := os.ReadFile(onMachine) // A missing file differs too.
		if string(got) != c.want+"\n" || (err != nil) != (c.difference != "") || !strings.Contains(out.String(), c.difference) {
			t.Errorf("%s: the machine has %q, after %v and\n%s", c.name, got, err, out)
		}
	}
}
