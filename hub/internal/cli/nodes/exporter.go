package nodes

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/engine/gateway/actuator"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// ExporterCommand builds `payhub exporter`, which controls the exporters of a running cluster.
func ExporterCommand(a *kit.App) *cobra.Command {
	m := &ManagementClient{App: a}
	c := kit.Group("exporter", "monitor, pause and disable exporters",
		"  payhub exporter list\n  payhub exporter pause kafka",
		m.exporterListCommand(),
		m.exporterActionCommand("pause", "stop an exporter; the log is kept for it"),
		m.exporterActionCommand("resume", "resume a paused exporter"),
		m.exporterActionCommand("disable", "stop an exporter and release the log retained for it"),
		m.exporterActionCommand("enable", "continue a disabled exporter with new records, or a stopped one after its gap"),
		m.exporterActionCommand("delete", "disable an exporter and delete its position"))
	m.AddFlag(c)
	return c
}

func (m *ManagementClient) exporterListCommand() *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "list exporters with their lag per partition", Args: kit.NoArguments,
		Example: "  payhub exporter list\n  payhub exporter list --management-address 10.0.0.2:9600",
		RunE: func(c *cobra.Command, _ []string) error {
			var all []actuator.Exporter
			if err := m.Call(c.Context(), "exporter list", http.MethodGet, "/exporters", nil, &all); err != nil {
				return err
			}
			return m.App.Print(all, func(w io.Writer) { exporterTable(w, all) })
		},
	}
}

// exporterTable has a line for each partition of each exporter.
func exporterTable(w io.Writer, all []actuator.Exporter) {
	var rows [][]string
	for _, e := range all {
		if len(e.Partitions) == 0 {
			rows = append(rows, []string{e.ExporterID, e.Status, "", "", "", "", ""})
		}
		for _, p := range e.Partitions {
			if p.Silent != "" {
				rows = append(rows, []string{e.ExporterID, e.Status, fmt.Sprint(p.ID), "?", "?", "?", "not known: " + p.Silent})
				continue
			}
			since := ""
			if at, err := time.Parse(time.RFC3339Nano, p.Since); err == nil {
				since = time.Since(at).Round(time.Second).String()
			}
			rows = append(rows, []string{
				e.ExporterID, e.Status, fmt.Sprint(p.ID), fmt.Sprint(p.Behind), since, fmt.Sprintf("%.1f MiB", float64(p.HeldBytes)/(1<<20)), p.Failure,
			})
		}
	}
	kit.Table(w, []string{"EXPORTER", "STATUS", "PARTITION", "RECORDS BEHIND", "FOR", "LOG KEPT", "FAILURE"}, rows)
}

func (m *ManagementClient) exporterActionCommand(action, short string) *cobra.Command {
	var from string
	c := &cobra.Command{
		Use: action + " EXPORTER", Short: short, Args: cobra.ExactArgs(1),
		Example: "  payhub exporter " + action + " kafka",
		RunE: func(c *cobra.Command, args []string) error {
			var request any
			if from != "" {
				request = map[string]string{"initializeFrom": from}
			}
			var answer actuator.ExporterChange
			what := "exporter " + action
			if err := m.Call(c.Context(), what, http.MethodPost, "/exporters/"+url.PathEscape(args[0])+"/"+action, request, &answer); err != nil {
				return err
			}
			return m.App.Print(answer, func(w io.Writer) { fmt.Fprintf(w, "%s %s: done in all partitions\n", what, args[0]) })
		},
	}
	if action == "enable" {
		c.Flags().StringVar(&from, "initialize-from", "", "start from this exporter's position")
	}
	return c
}
