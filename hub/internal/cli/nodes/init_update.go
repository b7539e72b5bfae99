package nodes

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/payhub/payhub/hub/internal/cli/install"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// updateRequest has the flags of payhub init --update.
type updateRequest struct {
	isWanted, dryRun bool
	enable           []string
}

var updateFlags = []string{"update", "enable", "dry-run"}

func (r *updateRequest) addFlags(f *pflag.FlagSet) {
	f.BoolVar(&r.isWanted, "update", false, "add the newer settings of this release to the installation in DIR; keeps your edits and secrets")
	f.StringSliceVar(&r.enable, "enable", nil, "with --update: the offered settings to add, such as backup.thinAfter")
	f.BoolVar(&r.dryRun, "dry-run", false, "with --update: show the differences, and change nothing")
}

func (*updateRequest) isGiven(c *cobra.Command) bool {
	return slices.ContainsFunc(updateFlags, c.Flags().Changed)
}

func (r *updateRequest) run(a *kit.App, c *cobra.Command, dir string) error {
	if !r.isWanted || hasOtherFlags(c, updateFlags...) {
		return kit.Usage("init", "--enable and --dry-run need --update, which takes no other flag", "the installation keeps its options")
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return kit.Failed("init", err.Error(), "")
	}
	folder, err := install.Open(dir)
	if err != nil {
		return kit.Failed("init", err.Error(), "name a folder that payhub init has written")
	}
	update, err := folder.PlanUpdate(r.enable)
	if err == nil && !r.dryRun {
		err = update.Apply()
	}
	if err != nil {
		return kit.Failed("init", err.Error(), "")
	}
	return a.Print(update, func(w io.Writer) { r.print(w, update) })
}

func (r *updateRequest) print(w io.Writer, update *install.Update) {
	if len(update.Changes) == 0 {
		fmt.Fprintln(w, "The installation is up to date.")
		return
	}
	var rows [][]string
	hasSettings := map[string]bool{}
	for _, c := range update.Changes {
		rows = append(rows, []string{c.State, c.File, c.Tenant, c.Setting + " " + c.Detail})
		hasSettings[c.State] = true
	}
	kit.Table(w, []string{"STATE", "FILE", "TENANT", "CHANGE"}, rows)
	if hasSettings[install.Offered] {
		fmt.Fprintln(w, "An offered setting may reject or delete what works today. Read about it, and add it with --enable SETTING.")
	}
	if hasSettings[install.Manual] {
		fmt.Fprintln(w, "A manual setting cannot be added without a change of your text. Add it yourself.")
	}
	switch {
	case r.dryRun:
		fmt.Fprintln(w, "This was a dry run, and nothing was changed.")
	case hasSettings[install.Applied]:
		fmt.Fprintln(w, "Activate the settings as docs/guides/operate/cluster.md describes.")
	}
}
