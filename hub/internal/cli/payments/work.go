package payments

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/hub/internal/operators/words"
)

// WorkCommand builds `payhub work`.
func WorkCommand(a *kit.App) *cobra.Command {
	return kit.Group("work", "list and close what waits for an operator",
		"  payhub work list\n  payhub work do doubts:2251799813685312 decide:done --reason 'seen on the statement'",
		workListCommand(a), workDoCommand(a))
}

// readWork sends the operator's name too, because the offers depend on it.
func readWork(ctx context.Context, a *kit.App, what, by string, query url.Values) (list backoffice.WorkList, err error) {
	call := kit.HTTPCall{Method: http.MethodGet, Path: "/api/v1/work/items?" + query.Encode()}
	if by != "" {
		call.Header = map[string]string{"X-Operator": by}
	}
	err = a.CallHTTP(ctx, what, call, &list)
	return list, err
}

func workListCommand(a *kit.App) *cobra.Command {
	var limit int
	c := &cobra.Command{
		Use: "list", Short: "list all open work with your possible actions, oldest first", Args: kit.NoArguments,
		Example: "  payhub work list --tenant greenbank --kind doubts",
		RunE: func(c *cobra.Command, _ []string) error {
			query := url.Values{"limit": {strconv.Itoa(limit)}}
			for _, name := range []string{"tenant", "kind", "after"} {
				query.Set(name, kit.FlagText(c, name))
			}
			list, err := readWork(c.Context(), a, "work list", kit.FlagText(c, "by"), query)
			if err != nil {
				return err
			}
			if len(list.Items) == 0 {
				a.WarnOfUnknownTenant(c)
			}
			return a.Print(list, func(w io.Writer) { printWork(w, list) })
		},
	}
	c.Flags().IntVar(&limit, "limit", 50, "maximum number of rows, up to 200")
	c.Flags().String("after", "", "cursor of the next page (next in JSON)")
	c.Flags().String("tenant", "", "only this tenant's items")
	c.Flags().String("kind", "", "only items of this kind, such as doubts, suspense or approvals")
	c.Flags().String("by", "", "operator name, in payhub dev")
	return a.Watchable(c)
}

func printWork(w io.Writer, list backoffice.WorkList) {
	var rows [][]string
	for _, item := range list.Items {
		var amounts []string
		for _, amount := range item.Amounts {
			amounts = append(amounts, amount.Value+" "+amount.Currency)
		}
		since := kit.TimeText(item.Since)
		rows = append(rows, []string{item.ID, item.Tenant, since, strings.Join(amounts, ", "), offerNames(item), itemText(item)})
	}
	kit.Table(w, []string{"ITEM", "TENANT", "SINCE", "AMOUNT", "OFFERS", "WHAT HAPPENED"}, rows)
	if len(list.Unreadable) > 0 {
		fmt.Fprintf(w, "these kinds cannot be read now, so items may be missing: %s\n", strings.Join(list.Unreadable, ", "))
	}
	if list.Next != "" {
		fmt.Fprintf(w, "more: --after %s\n", list.Next)
	}
}

// itemText adds to the summary what the console shows below it.
func itemText(item backoffice.WorkItem) string {
	text, f := item.Summary, item.Facts
	if parties := words.FirstComplete(partyTexts, map[string]string{"payer": f.Payer, "payee": f.Payee}); parties != "" {
		text += " " + parties + "."
	}
	if said := cmp.Or(f.Report, f.Reason); said != "" {
		text += fmt.Sprintf(" %q", said)
	}
	if item.About.TransactionID != "" {
		text += " [" + item.About.TransactionID + "]"
	}
	return text
}

var partyTexts = []string{"item.parties", "item.parties.from", "item.parties.to"}

func offerNames(item backoffice.WorkItem) string {
	var names []string
	for _, offer := range item.Offers {
		if len(offer.Inputs) > 0 {
			offer.ID += "(" + strings.Join(offer.Inputs, ",") + ")"
		}
		names = append(names, offer.ID)
	}
	for _, unchecked := range item.Unchecked {
		names = append(names, unchecked.ID+"?")
	}
	return strings.Join(names, " ")
}

const workDo = "work do"

func workDoCommand(a *kit.App) *cobra.Command {
	var o kit.ActionFlags
	var inputs []string
	c := &cobra.Command{
		Use: "do ITEM OFFER", Short: "send one of an item's offers", Args: kit.Arguments(2, 2, "an item and one of its offers"),
		Example: "  payhub work do suspense:2251799813685312 assign --input account=green-1 --reason 'the payer mistyped it'",
		RunE: func(c *cobra.Command, args []string) error {
			offer, err := findOffer(c.Context(), a, o.By, args[0], args[1])
			if err != nil {
				return err
			}
			if err := addInputs(offer, inputs); err != nil {
				return err
			}
			return sendOffer(c.Context(), a, offer, o)
		},
	}
	o.AddTo(c)
	c.Flags().StringArrayVar(&inputs, "input", nil, "a field of the request, as NAME=TEXT or NAME={JSON}; can be repeated")
	return c
}

func findOffer(ctx context.Context, a *kit.App, by, itemID, offerID string) (offer backoffice.Offer, err error) {
	list, err := readWork(ctx, a, workDo, by, url.Values{"id": {itemID}})
	switch {
	case err != nil:
		return offer, err
	case len(list.Items) == 0 && len(list.Unreadable) > 0:
		return offer, kit.Failed(workDo, "the item's kind cannot be read now", "retry")
	case len(list.Items) == 0:
		return offer, kit.Failed(workDo, "there is no open item "+itemID, "see payhub work list")
	}
	item := list.Items[0]
	for _, id := range []string{offerID, offerIDs[offerID]} {
		if i := slices.IndexFunc(item.Offers, func(o backoffice.Offer) bool { return o.ID == id }); i >= 0 {
			return item.Offers[i], nil
		}
	}
	if i := slices.IndexFunc(item.Unchecked, func(o backoffice.UncheckedOffer) bool { return o.ID == offerID }); i >= 0 {
		return offer, kit.Failed(workDo, "the offer cannot be checked now: "+item.Unchecked[i].Error, "retry")
	}
	return offer, kit.Failed(workDo, "the item does not offer you "+offerID, "its offers are: "+cmp.Or(offerNames(item), "none"))
}

func addInputs(offer backoffice.Offer, inputs []string) error {
	for _, input := range inputs {
		name, value, hasValue := strings.Cut(input, "=")
		if _, isFilled := offer.Body[name]; !hasValue || isFilled {
			return kit.Usage(workDo, "--input "+name+" has no value, or is already given", "write --input NAME=TEXT")
		}
		offer.Body[name] = value
		if strings.HasPrefix(value, "{") && json.Valid([]byte(value)) {
			offer.Body[name] = json.RawMessage(value)
		}
	}
	for _, name := range offer.Inputs {
		if offer.Body[name] == nil {
			return kit.Usage(workDo, "the offer needs the input "+name, "add --input "+name+"=…")
		}
	}
	return nil
}

func sendOffer(ctx context.Context, a *kit.App, offer backoffice.Offer, o kit.ActionFlags) error {
	isAnswer := offer.Kind == "approve" || offer.Kind == "refuse"
	switch {
	case offer.Kind == "download": // A download counts as sending the file, so it must be saved.
		return kit.Usage(workDo, "this command does not save files", "use payhub submission download")
	case o.DryRun && (isAnswer || !offer.NeedsReason): // These routes have no dry run.
		return a.Print(offer, func(w io.Writer) { fmt.Fprintln(w, offer.Effect) })
	case offer.NeedsReason:
		return a.Perform(ctx, workDo, offer.Path, o, offer.Body)
	}
	call := kit.HTTPCall{Method: offer.Method, Path: offer.Path, Body: offer.Body}
	if o.By != "" {
		call.Header = map[string]string{"X-Operator": o.By}
	}
	if err := a.CallHTTP(ctx, workDo, call, nil); err != nil {
		return err
	}
	return a.Print(offer, func(w io.Writer) { fmt.Fprintln(w, offer.Effect) })
}

// offerIDs has the console's words for the offers whose ids differ.
var offerIDs = map[string]string{"reject": "refuse", "decide:succeeded": "decide:done", "decide:failed": "decide:rejected"}
