package cli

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

	"github.com/payhub/payhub/hub/internal/operators/backoffice"
)

func workCommand(a *app) *cobra.Command {
	return group("work", "list and close what waits for an operator",
		"  payhub work list\n  payhub work do doubts:2251799813685312 decide:done --reason 'seen on the statement'",
		workListCommand(a), workDoCommand(a))
}

// readWork sends the operator's name too, because the offers depend on it.
func (a *app) readWork(ctx context.Context, what, by string, query url.Values) (list backoffice.WorkList, err error) {
	call := httpCall{method: http.MethodGet, path: "/api/v1/work/items?" + query.Encode()}
	if by != "" {
		call.header = map[string]string{"X-Operator": by}
	}
	err = a.callHTTP(ctx, what, call, &list)
	return list, err
}

func workListCommand(a *app) *cobra.Command {
	var limit int
	c := &cobra.Command{
		Use: "list", Short: "list all open work with your possible actions, oldest first", Args: noArguments,
		Example: "  payhub work list --tenant greenbank --kind doubts",
		RunE: func(c *cobra.Command, _ []string) error {
			query := url.Values{"limit": {strconv.Itoa(limit)}}
			for _, name := range []string{"tenant", "kind", "after"} {
				query.Set(name, flagText(c, name))
			}
			list, err := a.readWork(c.Context(), "work list", flagText(c, "by"), query)
			if err != nil {
				return err
			}
			if len(list.Items) == 0 {
				a.warnOfUnknownTenant(c)
			}
			return a.print(list, func(w io.Writer) { printWork(w, list) })
		},
	}
	c.Flags().IntVar(&limit, "limit", 50, "maximum number of rows, up to 200")
	c.Flags().String("after", "", "cursor of the next page (next in JSON)")
	c.Flags().String("tenant", "", "only this tenant's items")
	c.Flags().String("kind", "", "only items of this kind, such as doubts, suspense or approvals")
	c.Flags().String("by", "", "operator name, in payhub dev")
	return a.watchable(c)
}

func printWork(w io.Writer, list backoffice.WorkList) {
	var rows [][]string
	for _, item := range list.Items {
		var amounts []string
		for _, amount := range item.Amounts {
			amounts = append(amounts, amount.Value+" "+amount.Currency)
		}
		rows = append(rows, []string{item.ID, item.Tenant, timeText(item.Since), strings.Join(amounts, ", "), offerNames(item), item.Summary})
	}
	table(w, []string{"ITEM", "TENANT", "SINCE", "AMOUNT", "OFFERS", "WHAT HAPPENED"}, rows)
	if len(list.Unreadable) > 0 {
		fmt.Fprintf(w, "these kinds cannot be read now, so items may be missing: %s\n", strings.Join(list.Unreadable, ", "))
	}
	if list.Next != "" {
		fmt.Fprintf(w, "more: --after %s\n", list.Next)
	}
}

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

func workDoCommand(a *app) *cobra.Command {
	var o act
	var inputs []string
	c := &cobra.Command{
		Use: "do ITEM OFFER", Short: "send one of an item's offers", Args: arguments(2, 2, "an item and one of its offers"),
		Example: "  payhub work do suspense:2251799813685312 assign --input account=green-1 --reason 'the payer mistyped it'",
		RunE: func(c *cobra.Command, args []string) error {
			offer, err := a.findOffer(c.Context(), o.by, args[0], args[1])
			if err != nil {
				return err
			}
			if err := addInputs(offer, inputs); err != nil {
				return err
			}
			return a.sendOffer(c.Context(), offer, o)
		},
	}
	o.flags(c)
	c.Flags().StringArrayVar(&inputs, "input", nil, "a field of the request, as NAME=TEXT or NAME={JSON}; can be repeated")
	return c
}

func (a *app) findOffer(ctx context.Context, by, itemID, offerID string) (offer backoffice.Offer, err error) {
	list, err := a.readWork(ctx, workDo, by, url.Values{"id": {itemID}})
	switch {
	case err != nil:
		return offer, err
	case len(list.Items) == 0 && len(list.Unreadable) > 0:
		return offer, failed(workDo, "the item's kind cannot be read now", "retry")
	case len(list.Items) == 0:
		return offer, failed(workDo, "there is no open item "+itemID, "see payhub work list")
	}
	item := list.Items[0]
	for _, id := range []string{offerID, offerIDs[offerID]} {
		if i := slices.IndexFunc(item.Offers, func(o backoffice.Offer) bool { return o.ID == id }); i >= 0 {
			return item.Offers[i], nil
		}
	}
	if i := slices.IndexFunc(item.Unchecked, func(o backoffice.UncheckedOffer) bool { return o.ID == offerID }); i >= 0 {
		return offer, failed(workDo, "the offer cannot be checked now: "+item.Unchecked[i].Error, "retry")
	}
	return offer, failed(workDo, "the item does not offer you "+offerID, "its offers are: "+cmp.Or(offerNames(item), "none"))
}

func addInputs(offer backoffice.Offer, inputs []string) error {
	for _, input := range inputs {
		name, value, hasValue := strings.Cut(input, "=")
		if _, isFilled := offer.Body[name]; !hasValue || isFilled {
			return usage(workDo, "--input "+name+" has no value, or is already given", "write --input NAME=TEXT")
		}
		offer.Body[name] = value
		if strings.HasPrefix(value, "{") && json.Valid([]byte(value)) {
			offer.Body[name] = json.RawMessage(value)
		}
	}
	for _, name := range offer.Inputs {
		if offer.Body[name] == nil {
			return usage(workDo, "the offer needs the input "+name, "add --input "+name+"=…")
		}
	}
	return nil
}

func (a *app) sendOffer(ctx context.Context, offer backoffice.Offer, o act) error {
	isAnswer := offer.Kind == "approve" || offer.Kind == "refuse"
	switch {
	case offer.Kind == "download": // A download counts as sending the file, so it must be saved.
		return usage(workDo, "this command does not save files", "use payhub submission download")
	case o.dryRun && (isAnswer || !offer.NeedsReason): // These routes have no dry run.
		return a.print(offer, func(w io.Writer) { fmt.Fprintln(w, offer.Effect) })
	case offer.NeedsReason:
		return a.perform(ctx, workDo, offer.Path, o, offer.Body)
	}
	call := httpCall{method: offer.Method, path: offer.Path, body: offer.Body}
	if o.by != "" {
		call.header = map[string]string{"X-Operator": o.by}
	}
	if err := a.callHTTP(ctx, workDo, call, nil); err != nil {
		return err
	}
	return a.print(offer, func(w io.Writer) { fmt.Fprintln(w, offer.Effect) })
}
