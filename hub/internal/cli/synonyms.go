package cli

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// flagSynonyms has the console's names for released flags, by command.
var flagSynonyms = []struct {
	synonym, flag string
	commands      []string
}{
	{"flow", "process", []string{"incident list", "incident resolve-all", "instance list", "task list"}},
	{"idempotency-key", "id", []string{"payment create", "batch create", "batch upload", "batch retry"}},
}

func addFlagSynonyms(root *cobra.Command) {
	for _, s := range flagSynonyms {
		for _, path := range s.commands {
			c, _, _ := root.Find(strings.Fields(path)) // a test checks the paths
			kit.AddSynonym(c, s.flag, s.synonym)
		}
	}
}
