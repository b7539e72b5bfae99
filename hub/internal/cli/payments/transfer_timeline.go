package payments

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/hub/internal/operators/timeline"
	"github.com/payhub/payhub/internal/ops"
)

// findPayment resolves a payment's id, request id, trace id or receipt. If the operations store has no such payment, the text counts as
// an id without details, which the engine may still know.
func findPayment(ctx context.Context, a *kit.App, text string) (id string, _ *ops.Transfer, _ error) {
	details, err := readDetails(ctx, a, text)
	if !kit.HasStatus(err, http.StatusNotFound) {
		return text, details, nil
	}
	var found ops.Found
	search := kit.HTTPCall{Method: http.MethodGet, Path: "/api/v1/search?q=" + url.QueryEscape(text)}
	var ids []string
	if a.CallHTTP(ctx, "payment show", search, &found) == nil {
		for _, t := range slices.Concat(found.Transfers, found.Requests) {
			if hasID(t.Details, text) {
				ids = append(ids, t.TransactionID)
			}
		}
	}
	switch ids = slices.Compact(ids); len(ids) {
	case 0:
		if r := found.Rejections; len(r) > 0 && r[0].RequestID == text {
			cause := fmt.Sprintf("the request to %s got %s", r[0].Route, rejectionText(&r[0]))
			return "", nil, kit.Failed("payment show", cause, "see payhub payment rejections --request "+text)
		}
		return text, nil, nil
	case 1:
		return ids[0], transferDetails(ctx, a, ids[0]), nil
	}
	return "", nil, kit.Failed("payment show", fmt.Sprintf("several payments have %q", text), "pass one of "+strings.Join(ids, ", "))
}

// hasID tells an exact hit from those that a search also returns, such as a beginning or an amount.
func hasID(d ops.TransferDetails, text string) bool {
	ids := []string{d.RequestID, d.TraceID}
	if d.Summary != nil {
		ids = append(ids, d.Summary.Receipt)
	}
	for _, m := range d.Movements {
		ids = append(ids, m.Reference)
	}
	return slices.ContainsFunc(ids, func(id string) bool { return strings.EqualFold(id, text) })
}

// print adds the timeline. If that cannot be read, the state is still printed, and marked as incomplete.
func (s shownTransfer) print(ctx context.Context, a *kit.App) error {
	if s.Details != nil {
		call := kit.HTTPCall{Method: http.MethodGet, Path: "/api/v1/transfers/" + strconv.FormatInt(s.Details.InstanceKey, 10) + "/timeline"}
		if a.CallHTTP(ctx, "payment show", call, &s.Timeline) != nil {
			s.Incomplete = true
		}
	}
	return a.Print(s, s.text)
}

// originalText has the kind and the description that /v1 gives to a payment that draws on another.
func originalText(d ops.TransferDetails) string {
	text := cmp.Or(d.Kind, "refund") + " of " + d.Original
	if d.Note != "" {
		text += fmt.Sprintf(": %q", d.Note)
	}
	return text
}

func printTimeline(w io.Writer, t backoffice.Timeline) {
	var rows [][]string
	for _, e := range t.Entries {
		if e.Kind != timeline.Wait {
			amount := strings.TrimSpace(e.Amount.Value + " " + e.Amount.Currency)
			rows = append(rows, []string{kit.TimeText(e.At), string(e.Kind), amount, entryText(e)})
		}
	}
	if len(rows) > 0 {
		fmt.Fprintln(w)
		kit.Table(w, []string{"TIME", "KIND", "AMOUNT", "WHAT HAPPENED"}, rows)
	}
	if t.Incomplete {
		fmt.Fprintln(w, "a part of the timeline could not be read")
	}
	printProducts(w, t.Products)
	rows = nil
	for _, start := range t.FailedStarts {
		rows = append(rows, []string{start.Name, start.Payment, string(start.Failure.Code), start.Failure.Message})
	}
	if len(rows) > 0 {
		kit.Table(w, []string{"FAILED START", "PAYMENT", "CODE", "REASON"}, rows)
	}
	for _, e := range t.Entries {
		if e.Kind == timeline.Wait {
			printWait(w, e)
		}
	}
}

func printWait(w io.Writer, e timeline.Entry) {
	until := e.Until
	e.Until = 0
	fmt.Fprintf(w, "\nnow:   %s\nsince: %s\n", entryText(e), kit.TimeText(e.At))
	if until != 0 {
		fmt.Fprintf(w, "until: %s\n", kit.TimeText(until))
	}
	if e.Next != "" {
		fmt.Fprintf(w, "next:  %s\n", e.Next)
	}
}

func entryText(e timeline.Entry) string {
	text := e.Text
	if e.Code != "" {
		text += " (" + e.Code + ")"
	}
	if e.Took != 0 {
		text += " after " + (time.Duration(e.Took) * time.Millisecond).Round(time.Second).String()
	}
	if e.Times > 1 && e.Kind == timeline.Delivery {
		text += fmt.Sprintf(" (%d attempts)", e.Times)
	} else if e.Times > 1 {
		text += fmt.Sprintf(", %d times", e.Times)
	}
	if e.Until != 0 {
		text += ", next attempt at " + kit.TimeText(e.Until)
	}
	if e.By != "" {
		text += ", by " + e.By
	}
	if e.Reference != "" {
		text += " [" + e.Reference + "]"
	}
	if e.Detail != "" {
		text += fmt.Sprintf(": %q", e.Detail)
	}
	return text
}
