package nodes

import (
	"fmt"
	"io"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
)

// DoctorCommand builds `payhub doctor`.
func DoctorCommand(a *kit.App) *cobra.Command {
	var accepted []string
	c := &cobra.Command{
		Use: "doctor", Short: "check a running installation, and name each unsafe or missing thing with its fix", Args: kit.NoArguments,
		Long: "doctor checks the cluster, and the configuration and files of the node at --http-address. It needs a role that may read the\n" +
			"console for all tenants. It exits with 1 if there is a finding. Advice on newer settings does not count as one.",
		Example: "  payhub doctor\n  payhub doctor --accept node-tls,outbound -o json",
		RunE: func(c *cobra.Command, _ []string) error {
			var d backoffice.Diagnosis
			if err := a.CallHTTP(c.Context(), "doctor", kit.HTTPCall{Method: http.MethodGet, Path: "/api/v1/doctor"}, &d); err != nil {
				return err
			}
			if err := a.Print(d, func(w io.Writer) { PrintDiagnosis(w, d) }); err != nil {
				return err
			}
			open := slices.DeleteFunc(d.Findings, func(f backoffice.DoctorFinding) bool { return slices.Contains(accepted, f.Check) })
			if len(open) > 0 {
				return kit.Failed("doctor", fmt.Sprintf("findings to fix: %d", len(open)), "")
			}
			return nil
		},
	}
	c.Flags().StringSliceVar(&accepted, "accept", nil, "checks whose findings are printed, but do not fail the command")
	return c
}

// PrintDiagnosis writes the findings with their fixes, and the advice.
func PrintDiagnosis(w io.Writer, d backoffice.Diagnosis) {
	if len(d.Findings) == 0 {
		fmt.Fprintf(w, "node %d: no findings\n", d.NodeID)
	}
	for _, f := range d.Findings {
		fmt.Fprintf(w, "%s (%s): %s\n  fix: %s\n", f.Level, f.Check, f.Problem, f.Fix)
	}
	for _, a := range d.Advice {
		fmt.Fprintf(w, "advice (%s): %s\n", a.Setting, a.Reason)
	}
	if len(d.Advice) > 0 {
		fmt.Fprintln(w, "  A new installation has these settings. Read about each, and add it with payhub init DIR --update --enable SETTING.")
	}
}
