package cli

import (
	"testing"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func TestEveryCommandIsInAGroupOfTheHelp(t *testing.T) {
	for _, c := range rootCommand(kit.NewApp(kit.Terminal{}, version)).Commands() {
		if c.GroupID == "" && !c.Hidden && c.Name() != "version" && c.Name() != "help" {
			t.Errorf("add %s to commandGroups", c.Name())
		}
	}
}
