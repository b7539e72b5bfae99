package cli

import "testing"

func TestEveryCommandIsInAGroupOfTheHelp(t *testing.T) {
	for _, c := range newApp(terminal{}).root().Commands() {
		if c.GroupID == "" && !c.Hidden && c.Name() != "version" && c.Name() != "help" {
			t.Errorf("add %s to commandGroups", c.Name())
		}
	}
}
