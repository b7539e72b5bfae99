package kit

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"
)

// Print writes a result: as JSON with -o json, and otherwise by calling text.
func (a *App) Print(answer any, text func(w io.Writer)) error {
	if a.Output == "json" {
		encoder := json.NewEncoder(a.Out)
		encoder.SetEscapeHTML(false)
		encoder.SetIndent("", "  ")
		return encoder.Encode(answer)
	}
	text(a.Out)
	return nil
}

// Table writes rows under a heading, columns aligned. Line breaks in a cell become spaces.
func Table(w io.Writer, heading []string, rows [][]string) {
	t := tabwriter.NewWriter(w, 0, 4, 2, ' ', 0)
	fmt.Fprintln(t, strings.Join(heading, "\t"))
	for _, row := range rows {
		for i := range row {
			row[i] = escaped(strings.Join(strings.Fields(row[i]), " ")) // here, so that the columns align
		}
		fmt.Fprintln(t, strings.Join(row, "\t"))
	}
	t.Flush()
}

// Warn writes a warning to standard error.
func (a *App) Warn(text string) { fmt.Fprintln(a.Err, "payhub: warning: "+text) }

// TimeText formats Unix milliseconds as a time in UTC, and 0 as "".
func TimeText(ms int64) string {
	if ms == 0 {
		return ""
	}
	return time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05.000Z")
}
