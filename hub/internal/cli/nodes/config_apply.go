package nodes

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/records/settings"
	"github.com/payhub/payhub/internal/ops"
)

const settingsPath = "/api/v1/settings"

// settingsChange has the flags of config apply and config rollback.
type settingsChange struct {
	kit.ActionFlags
	allowMove bool
}

func (o *settingsChange) flags(c *cobra.Command) {
	o.ActionFlags.AddTo(c)
	c.Flags().BoolVar(&o.allowMove, "allow-move", false, "let a place with open payments, or a secret, get another address")
}

func configApplyCommand(a *kit.App) *cobra.Command {
	const what = "config apply"
	var o settingsChange
	c := &cobra.Command{
		Use: "apply FILE", Short: "replace the tenants' settings on all nodes with hub.tenants of a file",
		Args:    kit.Arguments(1, 1, "one configuration file"),
		Example: "  payhub config apply payhub.yaml --dry-run\n  payhub config apply payhub.yaml --reason 'a second rail for greenbank'",
		RunE: func(c *cobra.Command, args []string) error {
			text, err := os.ReadFile(args[0])
			if err != nil {
				return kit.Usage(what, err.Error(), "name a file that has hub.tenants")
			}
			document, others, err := config.ParseDocument(args[0], text) // the rest of the file may hold secrets, and is not sent
			if err != nil {
				return kit.Usage(what, err.Error(), "see docs/guides/operate/cluster.md")
			}
			if len(others) > 0 {
				a.Warn("only hub.tenants is applied; each node reads these from its own file: " + strings.Join(others, ", "))
			}
			o.Reason = cmp.Or(o.Reason, "apply "+filepath.Base(args[0]))
			return a.Perform(c.Context(), what, settingsPath, o.ActionFlags, map[string]any{"document": document.String(), "allowMove": o.allowMove})
		},
	}
	o.flags(c)
	return c
}

func configRollbackCommand(a *kit.App) *cobra.Command {
	const what = "config rollback"
	var o settingsChange
	c := &cobra.Command{
		Use: "rollback VERSION", Short: "apply an earlier version of the tenants' settings again",
		Args:    kit.Arguments(1, 1, "one version, as payhub config history lists it"),
		Example: "  payhub config rollback 3 --reason 'the new tariff is wrong'",
		RunE: func(c *cobra.Command, args []string) error {
			version, err := strconv.Atoi(args[0])
			if err != nil || version < 1 {
				return kit.Usage(what, fmt.Sprintf("%q is not the number of a version", args[0]), "see payhub config history")
			}
			return a.Perform(c.Context(), what, settingsPath, o.ActionFlags, map[string]any{"version": version, "allowMove": o.allowMove})
		},
	}
	o.flags(c)
	return c
}

func configHistoryCommand(a *kit.App) *cobra.Command {
	return &cobra.Command{
		Use: "history", Short: "list the versions of the tenants' settings, newest first", Args: kit.NoArguments,
		Example: "  payhub config history",
		RunE: func(c *cobra.Command, _ []string) error {
			var list ops.List[settings.Version]
			if err := a.CallHTTP(c.Context(), "config history", kit.HTTPCall{Method: http.MethodGet, Path: settingsPath}, &list); err != nil {
				return err
			}
			return a.Print(list, func(w io.Writer) {
				var rows [][]string
				for _, v := range list.Items {
					rows = append(rows, []string{strconv.Itoa(v.Number), v.RequestedAt.Format(time.RFC3339), v.By, v.Action, v.Reason})
				}
				kit.Table(w, []string{"VERSION", "REQUESTED", "BY", "ACTION", "REASON"}, rows)
			})
		},
	}
}
