package payments

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/payroll"
	"github.com/payhub/payhub/internal/platform/retry"
)

func batchPreviewCommand(a *kit.App) *cobra.Command {
	var page int
	c := &cobra.Command{
		Use: "preview BATCH-ID", Short: "print the warnings, totals and rows of a held batch", Args: kit.Arguments(1, 1, "one batch id"),
		Example: "  payhub batch preview 5b1e7c0a-… --mark warning",
		RunE: func(c *cobra.Command, args []string) error {
			return previewBatch(c, a, args[0], page, kit.FlagText(c, "mark"))
		},
	}
	c.Flags().IntVar(&page, "page", 1, "the page of 100 rows")
	c.Flags().String("mark", "", "list only the rows with a mark that the summary names, or with any warning")
	c.Flags().Bool("wait", false, "wait until every payee is looked up, and print the progress")
	return optionalTenant(c)
}

// readPreview repeats the request while payees are pending, if the command has the flag --wait.
func readPreview(c *cobra.Command, a *kit.App, call kit.HTTPCall) (backoffice.BatchPreview, error) {
	waits, _ := c.Flags().GetBool("wait") // It is false for a command without the flag.
	for {
		var p backoffice.BatchPreview
		err := a.CallHTTP(c.Context(), "batch "+c.Name(), call, &p)
		if err != nil || !waits || p.Review == nil || p.Review.Payees.Pending == 0 {
			return p, err
		}
		fmt.Fprintf(a.Err, "%d of %d payees are looked up\n", p.Total-p.Review.Payees.Pending, p.Total)
		interval := min(3*time.Second+time.Duration(p.Total)*2*time.Millisecond, time.Minute) // Each request reviews every row.
		if !retry.Sleep(c.Context(), interval) {
			return p, c.Context().Err()
		}
	}
}

func previewBatch(c *cobra.Command, a *kit.App, id string, page int, mark string) error {
	query := url.Values{"page": {strconv.Itoa(page)}, "mark": {mark}}
	call := kit.HTTPCall{Method: http.MethodGet, Path: batchPath(id, "/preview?"+query.Encode()), Timeout: batchTimeout}
	p, err := readPreview(c, a, call)
	if err != nil {
		return err
	}
	if tenant := kit.FlagText(c, "tenant"); tenant != "" && tenant != p.PayerFSP {
		return kit.Failed("batch "+c.Name(), "the batch "+id+" is one of "+p.PayerFSP+", and not of "+tenant, "")
	}
	return a.Print(p, func(w io.Writer) {
		printBatchTotals(w, p)
		if p.Status != batch.Held {
			return
		}
		rows := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
		fmt.Fprintln(rows, "ROW\tPAYER\tPAYEE\tNAME IN THE FILE\tACCOUNT HOLDER\tAMOUNT\tDUPLICATE\tMARKS")
		for _, r := range p.Rows {
			fmt.Fprintf(rows, "%d\t%s\t%s\t%s\t%s\t%s %s\t%t\t%s\n", r.Row, r.Payer.ID, r.Payee.ID, r.PayeeName,
				cmp.Or(r.Code, r.Holder, "not checked"), r.Amount.Value, r.Amount.Currency, r.Duplicate, describeMarks(r))
		}
		_ = rows.Flush() // as for the other writes
		fmt.Fprintf(w, "page %d of %d; pay the new rows with: payhub batch approve-new-rows %s --tenant %s\n", page, p.Pages, id, p.PayerFSP)
	})
}

func describeMarks(r backoffice.PreviewRow) string {
	var texts []string
	add := func(applies bool, format string, args ...any) {
		if applies {
			texts = append(texts, fmt.Sprintf(format, args...))
		}
	}
	payee := func(p payroll.Payee) string {
		return strings.TrimSpace(p.Party.ID + " at " + p.Institution + " " + p.BankCode)
	}
	m := r.Marks
	add(r.ResolvedFrom.Beneficiary.ID != "", "beneficiary %s, paid at %s", r.ResolvedFrom.Beneficiary.ID, r.PayeeTenant)
	add(r.Risk != "", "%s", r.Risk)
	add(r.UnpaidIn != "", "batch %s has not paid it yet, and may be cancelled", r.UnpaidIn)
	add(m.PaidBefore.Batch != "", "was paid %s in batch %s", m.PaidBefore.Amount, m.PaidBefore.Batch)
	add(m.SamePayeeAs != 0, "same payee as row %d", m.SamePayeeAs)
	add(m.ChangedFrom != payroll.Payee{}, "the file had %s", payee(m.ChangedFrom))
	add(m.CorrectedTo != payroll.Payee{}, "a retry changed this number to %s", payee(m.CorrectedTo))
	add(m.Payee == payroll.PayeeDiffers, "the account's holder has another name")
	add(m.Payee == payroll.PayeeClose, "the holder's name is close")
	add(m.Payee == payroll.PayeePending, "the payee has not been looked up yet")
	add(m.Payee == payroll.PayeeFailed, "the payee could not be looked up")
	add(m.LacksAddress, "the bank needs the payee's address")
	add(m.Form != "", "%s", m.Form)
	add(m.Sent.Name != "", "the name is sent as %q", m.Sent.Name)
	add(m.Sent.Note != "", "the note is sent as %q", m.Sent.Note)
	add(m.Sent.Address != contract.Address{}, "the address is sent as %q", describeAddress(m.Sent.Address))
	add(m.Rejection != "", "%s", m.Rejection)
	add(m.RulesUnchecked, "the rail's rules were not checked")
	add(m.NewPayee, "new payee")
	add(m.LastAmount.IsPositive(), "last payroll: %s", m.LastAmount)
	return strings.Join(texts, "; ")
}

func describeAddress(a contract.Address) string {
	return strings.Join(strings.Fields(strings.Join([]string{a.Street, a.Building, a.PostCode, a.Town, a.Region, a.Country}, " ")), " ")
}

// printBatchTotals prints the summary of a preview.
func printBatchTotals(w io.Writer, p backoffice.BatchPreview) {
	fmt.Fprintf(w, "batch %s: %s, %d rows, %d duplicates\n", p.BatchID, p.Status, p.Total, p.DuplicateRows)
	if p.ExecuteAt != 0 {
		fmt.Fprintf(w, "  scheduled for %s\n", time.UnixMilli(p.ExecuteAt).UTC().Format(time.RFC3339))
	}
	for _, t := range p.Totals {
		fmt.Fprintf(w, "  %s: %s, of which %s is new\n", t.PayeeFSP, t.All, t.New)
		switch {
		case t.Short:
			fmt.Fprintf(w, "    warning: its float is %s %s, which is not enough\n", t.Float.Value, t.Float.Currency)
		case t.Float.Value != "":
			fmt.Fprintf(w, "    its float is %s %s\n", t.Float.Value, t.Float.Currency)
		case t.FloatUnchecked:
			fmt.Fprintln(w, "    its float was not checked")
		}
	}
	if p.Review != nil {
		printReview(w, p.Review)
	}
	if p.Notes == nil {
		return
	}
	for _, warning := range p.Notes.Warnings {
		fmt.Fprintf(w, "  note: %s\n", warning)
	}
	if p.Notes.ZeroRows > 0 {
		fmt.Fprintf(w, "  rows of zero that were left out: %d\n", p.Notes.ZeroRows)
	}
	for _, row := range p.Notes.LeftOut {
		fmt.Fprintf(w, "    %s: %s\n", row.Where, strings.TrimSpace(row.PayeeName+" "+row.PayeeID))
	}
}

func printReview(w io.Writer, review *payroll.Review) {
	payees := review.Payees
	fmt.Fprintf(w, "  payees: %d match, %d do not, %d could not be checked\n", payees.Matching, payees.Suspect, payees.Unchecked)
	if payees.Close > 0 {
		fmt.Fprintf(w, "    %d of the matches are only close\n", payees.Close)
	}
	if payees.Pending > 0 {
		fmt.Fprintf(w, "    %d more are being looked up; follow that with payhub batch preview --wait\n", payees.Pending)
	}
	for _, kind := range payroll.Kinds {
		if n := review.Rows[kind.Name]; n > 0 && kind.Warning {
			fmt.Fprintf(w, "  warning: rows %s: %d (--mark %s)\n", kind.Text, n, kind.Name)
		} else if n > 0 {
			fmt.Fprintf(w, "  rows %s: %d (--mark %s)\n", kind.Text, n, kind.Name)
		}
	}
	if review.ChangesUnchecked {
		fmt.Fprintln(w, "  warning: the payees were not compared with those of the file, which has expired")
	}
	for _, p := range review.Payers {
		fmt.Fprintf(w, "  payer %s: %s\n    %s\n", strings.TrimSpace(p.Party.ID+" "+p.Holder), p.New, describeCover(p))
		if p.LastUnchecked {
			fmt.Fprintln(w, "    its last payroll was not checked")
		}
		last := p.Last
		if last == nil {
			continue
		}
		fmt.Fprintf(w, "    its last payroll was %s on %s: %d rows, %s; new payees: %d, other amounts: %d, missing payees: %d\n",
			cmp.Or(last.File, last.Batch), time.UnixMilli(last.CreatedAt).UTC().Format(time.DateOnly), last.Rows, last.Total,
			last.NewPayees, last.OtherAmounts, last.MissingPayees)
		for _, missing := range last.Missing {
			fmt.Fprintf(w, "      missing: %s, %s\n", strings.TrimSpace(missing.Name+" "+missing.Party.ID), missing.Amount)
		}
	}
	if review.PayersUnchecked > 0 {
		fmt.Fprintf(w, "  further payers that were not checked: %d\n", review.PayersUnchecked)
	}
}

func describeCover(p *payroll.Payer) string {
	switch p.Cover {
	case payroll.Covered:
		return fmt.Sprintf("%s is available", p.Available)
	case payroll.Short:
		return fmt.Sprintf("warning: only %s is available", p.Available)
	case payroll.ShortWithDuplicates:
		return fmt.Sprintf("%s is available, which does not cover the duplicates too", p.Available)
	case payroll.Unusable:
		return "warning: it cannot pay: " + p.Code
	}
	return "its balance was not checked"
}
