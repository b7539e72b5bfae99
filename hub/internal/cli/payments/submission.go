package payments

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
)

// SubmissionCommand builds `payhub submission`.
func SubmissionCommand(a *kit.App) *cobra.Command {
	return kit.Group("submission", "see, seal and decide the payouts that a rail takes as one request or file",
		"  payhub submission list --open\n  payhub submission download S270104… --tenant greenbank --rail bank --file payroll.xml",
		submissionListCommand(a), submissionShowCommand(a), submissionSealCommand(a), submissionDecideCommand(a),
		submissionDownloadCommand(a), submissionUploadCommand(a))
}

func submissionListCommand(a *kit.App) *cobra.Command {
	return kit.ListCommand(a, kit.ListOf[submission.Summary]{
		What: "submission list", Short: "list submissions, newest first", Example: "  payhub submission list --open", Path: "/api/v1/submissions",
		Filters: map[string]kit.Filter{"open": {Parameter: "open", Usage: "true: only those that have not ended"}},
		Heading: []string{"TENANT", "RAIL", "ID", "STATE", "COUNT", "TOTAL", "DATE", "REASON"},
		Row: func(s *submission.Summary) []string {
			return []string{s.Tenant, s.Rail, s.ID, string(s.State), strconv.Itoa(s.Count), submissionTotal(s), s.ExecutionDate, s.Reason}
		},
	})
}

func submissionTotal(s *submission.Summary) string {
	if s.Total == nil {
		return ""
	}
	return s.Total.Value + " " + s.Total.Currency
}

// onRail adds the flags that name a rail.
func onRail(c *cobra.Command) *cobra.Command {
	return kit.RequireFlag(kit.RequireFlag(c, "tenant", "the tenant that has the rail"), "rail", "the id of the rail")
}

func railSegments(c *cobra.Command) string {
	return url.PathEscape(kit.FlagText(c, "tenant")) + "/" + url.PathEscape(kit.FlagText(c, "rail"))
}

func submissionPath(c *cobra.Command, id string) string {
	return "/api/v1/submissions/" + railSegments(c) + "/" + url.PathEscape(id)
}

func submissionShowCommand(a *kit.App) *cobra.Command {
	var limit, after int
	c := &cobra.Command{
		Use: "show ID", Short: "show a submission with its history and members", Args: kit.Arguments(1, 1, "one submission"),
		Example: "  payhub submission show S270104… --tenant greenbank --rail bank",
		RunE: func(c *cobra.Command, args []string) error {
			path := fmt.Sprint(submissionPath(c, args[0]), "?limit=", limit)
			if after > 0 {
				path += fmt.Sprint("&after=", after)
			}
			var d submission.Detail
			if err := a.CallHTTP(c.Context(), "submission show", kit.HTTPCall{Method: http.MethodGet, Path: path}, &d); err != nil {
				return err
			}
			return a.Print(d, func(w io.Writer) { printSubmission(w, d) })
		},
	}
	c.Flags().IntVar(&limit, "limit", 50, "maximum number of members, up to 1000")
	c.Flags().IntVar(&after, "after", 0, "number of members to skip")
	return onRail(c)
}

func printSubmission(w io.Writer, d submission.Detail) {
	fmt.Fprintf(w, "submission %s: %s, %d payouts %s\n", d.ID, d.State, d.Count, submissionTotal(&d.Summary))
	for _, line := range [][2]string{
		{"reason", d.Reason},
		{"batch", d.Batch},
		{"former id", d.Former},
		{"execution date", d.ExecutionDate},
		{"file", d.FileName},
		{"SHA-256", d.Checksums.SHA256},
		{"SHA-1", d.Checksums.SHA1},
	} {
		if line[1] != "" {
			fmt.Fprintf(w, "  %s: %s\n", line[0], line[1])
		}
	}
	var history, members [][]string
	for _, s := range d.History {
		history = append(history, []string{s.At.Format(time.RFC3339), s.Event, s.By, string(s.Decision), s.Reason})
	}
	for _, m := range d.Members {
		members = append(members, []string{m.TransactionID, m.Payee.ID, m.Name, m.Amount.Value, string(m.State), m.Reason})
	}
	kit.Table(w, []string{"AT", "EVENT", "BY", "DECISION", "REASON"}, history)
	kit.Table(w, []string{"PAYMENT", "PAYEE", "NAME", "AMOUNT", "STATE", "REASON"}, members)
	if d.Next > 0 {
		fmt.Fprintf(w, "more: --after %d\n", d.Next)
	}
}

func submissionSealCommand(a *kit.App) *cobra.Command {
	var o kit.ActionFlags
	c := &cobra.Command{
		Use: "seal ID", Short: "seal a submission before its cut-off", Args: kit.Arguments(1, 1, "one submission"),
		Example: "  payhub submission seal S270104… --tenant greenbank --rail bank --reason 'the bank closes early'",
		RunE: func(c *cobra.Command, args []string) error {
			return a.Perform(c.Context(), "submission seal", submissionPath(c, args[0])+"/seal", o, nil)
		},
	}
	o.AddTo(c)
	return onRail(c)
}

func submissionDecideCommand(a *kit.App) *cobra.Command {
	var o kit.ActionFlags
	c := &cobra.Command{
		Use: "decide ID DECISION", Short: "decide received, resend, done or rejected for all members that have no outcome",
		Args:    kit.Arguments(2, 2, "a submission and a decision"),
		Example: "  payhub submission decide S270104… received --tenant greenbank --rail bank --reason 'the portal lists it'",
		RunE: func(c *cobra.Command, args []string) error {
			return a.Perform(c.Context(), "submission decide", submissionPath(c, args[0])+"/decide", o, map[string]any{"decision": args[1]})
		},
	}
	o.AddTo(c)
	return onRail(c)
}

func submissionDownloadCommand(a *kit.App) *cobra.Command {
	const what = "submission download"
	c := &cobra.Command{
		Use: "download ID", Short: "save the file of a submission; this counts as sending it", Args: kit.Arguments(1, 1, "one submission"),
		Example: "  payhub submission download S270104… --tenant greenbank --rail bank --file payroll.xml",
		RunE: func(c *cobra.Command, args []string) error {
			// The file is created first, so that a wrong path costs no copy.
			target, err := os.OpenFile(kit.FlagText(c, "file"), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
			if err != nil {
				return kit.Failed(what, err.Error(), "name a new file")
			}
			defer target.Close()
			call := kit.HTTPCall{Method: http.MethodPost, Path: submissionPath(c, args[0]) + "/download", Body: struct{}{}, Timeout: time.Minute}
			if by := kit.FlagText(c, "by"); by != "" {
				call.Header = map[string]string{"X-Operator": by}
			}
			var file backoffice.SubmissionFile
			if err := a.CallHTTP(c.Context(), what, call, &file); err != nil {
				_ = os.Remove(target.Name()) // it is empty
				return err
			}
			if _, err := target.Write(file.Content); err != nil {
				return kit.Failed(what, err.Error(), "")
			}
			saved := map[string]string{"file": target.Name(), "name": file.Name, "sha256": file.Checksums.SHA256, "sha1": file.Checksums.SHA1}
			if file.Warning != "" {
				saved["warning"] = file.Warning
			}
			return a.Print(saved, func(w io.Writer) {
				fmt.Fprintf(w, "%s is saved as %s\n", file.Name, target.Name())
				fmt.Fprintf(w, "  SHA-256: %s\n  SHA-1: %s\n", file.Checksums.SHA256, file.Checksums.SHA1)
				if file.Warning != "" {
					fmt.Fprintln(w, "WARNING:", file.Warning)
				}
			})
		},
	}
	c.Flags().String("by", "", "operator name, in payhub dev")
	return kit.RequireFlag(onRail(c), "file", "the file to create")
}

func submissionUploadCommand(a *kit.App) *cobra.Command {
	var o kit.ActionFlags
	c := &cobra.Command{
		Use: "upload FILE", Short: "apply a provider's response, statement or return", Args: kit.Arguments(1, 1, "one file"),
		Example: "  payhub submission upload status.xml --tenant greenbank --rail bank --reason 'from the portal' --dry-run",
		RunE: func(c *cobra.Command, args []string) error {
			content, err := os.ReadFile(args[0])
			if err != nil {
				return kit.Failed("submission upload", err.Error(), "")
			}
			body := map[string]any{"name": filepath.Base(args[0]), "content": content}
			return a.Perform(c.Context(), "submission upload", "/api/v1/rails/"+railSegments(c)+"/responses", o, body)
		},
	}
	o.AddTo(c)
	return onRail(c)
}
