package payments

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// shownTransfer is the answer of transfer show: the state as the engine knows it now, and what
// the operations store adds.
type shownTransfer struct {
	channelTransfer
	Details *ops.Transfer `json:"details,omitempty"`
	backoffice.Timeline
}

// channelTransfer is the answer of GET /channel/transfer/{id}.
type channelTransfer struct {
	ClientRefID        string `json:"clientRefId"`
	CompletedTimestamp string `json:"completedTimestamp"`
	TransactionID      string `json:"transactionId"`
	TransferID         string `json:"transferId"`
	TransferState      string `json:"transferState"`
	ErrorInformation   *struct {
		Code        string `json:"errorCode"`
		Description string `json:"errorDescription"`
	} `json:"errorInformation,omitempty"`
}

// final tells whether the state can never change again.
func (t channelTransfer) final() bool {
	return t.TransferState == "COMMITTED" || t.TransferState == "ABORTED"
}

// why says why the payment is aborted or what is in doubt; "" for neither.
func (t channelTransfer) why() string {
	if t.ErrorInformation == nil {
		return ""
	}
	return t.ErrorInformation.Code + ": " + t.ErrorInformation.Description
}

func transferShowCommand(a *kit.App) *cobra.Command {
	var tenant string
	c := &cobra.Command{
		Use: "show PAYMENT-ID", Short: "print a payment's state, legs and timeline; a request id, a trace id or a receipt finds it too",
		Args:    kit.Arguments(1, 1, "one payment id"),
		Example: "  payhub payment show 6f2d0c1e-… -o json",
		RunE: func(c *cobra.Command, args []string) error {
			id, details, err := findPayment(c.Context(), a, args[0])
			if err != nil {
				return err
			}
			isStaff := lacksPaymentAPI(c.Context(), a)
			if isStaff && details == nil {
				if details, err = awaitStored(c.Context(), a, id); err != nil {
					return err
				}
			}
			shown := shownTransfer{Details: details}
			// The payment API knows only what was sent to it as a transfer.
			if d := shown.Details; d != nil && (isStaff || d.Tenant == "" || d.Request) {
				shown.TransactionID, shown.TransferState = d.TransactionID, d.State
				if d.Request && d.Details.TransferID != "" { // an accepted request has the state of its payment, as in the payment API
					shown.TransferState = cmp.Or(transferDetails(c.Context(), a, d.Details.TransferID), d).State
				}
				return shown.print(c.Context(), a)
			}
			if shown.Details != nil && !c.Flags().Changed("tenant") {
				tenant = shown.Details.Tenant
			}
			shown.channelTransfer, err = transferState(c.Context(), a, "payment show", tenant, id)
			if err != nil && shown.Details == nil && !c.Flags().Changed("tenant") && kit.AsFailure(err).Code == kit.ExitFailed {
				var unread error
				shown.Details, unread = awaitDetails(c.Context(), a, id, time.Second, func(*ops.Transfer) bool { return true })
				if kit.HasStatus(unread, http.StatusServiceUnavailable) {
					return unread
				}
				if shown.Details == nil {
					return kit.Failed("payment show",
						fmt.Sprintf("%q is not in the operations store, and as %s: %s", id, tenant, kit.AsFailure(err).Why),
						"pass the whole id that payhub returned, not your own --id; or name the payer's tenant with --tenant")
				}
				shown.channelTransfer, err = transferState(c.Context(), a, "payment show", shown.Details.Tenant, id)
			}
			// A user has no role at the payment API, and in a sandbox with keys no credential either.
			if kit.HasStatus(err, http.StatusForbidden) || kit.HasStatus(err, http.StatusUnauthorized) {
				if shown.Details == nil { // the cause is then that of the operations store
					if shown.Details, err = readDetails(c.Context(), a, id); err != nil {
						return err
					}
				}
				shown.TransactionID, shown.TransferState, err = shown.Details.TransactionID, shown.Details.State, nil
			}
			if err != nil {
				return err
			}
			return shown.print(c.Context(), a)
		},
	}
	c.Flags().StringVar(&tenant, "tenant", "greenbank", "the payer's tenant; needed only if the operations store does not have the payment")
	return c
}

// lacksPaymentAPI reports whether the caller has roles, and that of a payment client is not among them. Its call of the payment API
// would be audited as a denied attempt.
func lacksPaymentAPI(ctx context.Context, a *kit.App) bool {
	var me struct {
		Roles []auth.Role `json:"roles"`
	}
	err := a.CallHTTP(ctx, "payment show", kit.HTTPCall{Method: http.MethodGet, Path: "/v2/authentication/me"}, &me)
	return err == nil && len(me.Roles) > 0 && !slices.Contains(me.Roles, auth.PaymentClient)
}

// awaitStored gives the operations store a moment to list a new payment.
func awaitStored(ctx context.Context, a *kit.App, id string) (*ops.Transfer, error) {
	details, err := awaitDetails(ctx, a, id, time.Second, func(*ops.Transfer) bool { return true })
	switch {
	case details != nil:
		return details, nil
	case err != nil && !kit.HasStatus(err, http.StatusNotFound):
		return nil, err
	}
	return nil, kit.Failed("payment show", fmt.Sprintf("%q is not in the operations store", id),
		"pass the whole id that payhub returned, not your own --id. For the id of a repeated request, search the nodes' logs")
}

// transferState reads a payment from the engine. It uses /channel, because the commands print that API's states and error codes.
func transferState(ctx context.Context, a *kit.App, what, tenant, id string) (t channelTransfer, err error) {
	err = a.CallHTTP(ctx, what, kit.HTTPCall{
		Method: http.MethodGet, Path: "/channel/transfer/" + url.PathEscape(id), Header: map[string]string{"Platform-TenantId": tenant},
	}, &t)
	return t, err
}

// transferDetails asks the operations store; nil when it does not know the payment, yet or at
// all.
func transferDetails(ctx context.Context, a *kit.App, id string) *ops.Transfer {
	details, _ := readDetails(ctx, a, id)
	return details
}

func readDetails(ctx context.Context, a *kit.App, id string) (*ops.Transfer, error) {
	var details ops.Transfer
	call := kit.HTTPCall{Method: http.MethodGet, Path: "/api/v1/transfers/" + url.PathEscape(id)}
	if err := a.CallHTTP(ctx, "payment show", call, &details); err != nil {
		return nil, err
	}
	return &details, nil
}

// awaitDetails gives the operations store, which lags behind the log, some time to have a payment as it is wanted. It stops at any
// other failure than a missing payment, because each denied request is a warning in the hub's log.
func awaitDetails(
	ctx context.Context, a *kit.App, id string, wait time.Duration, isWanted func(*ops.Transfer) bool,
) (*ops.Transfer, error) {
	for deadline := time.Now().Add(wait); ; time.Sleep(50 * time.Millisecond) {
		details, err := readDetails(ctx, a, id)
		lags := err == nil && !isWanted(details) || kit.HasStatus(err, http.StatusNotFound)
		if !lags || time.Now().After(deadline) {
			return details, err
		}
	}
}

func (s shownTransfer) text(w io.Writer) {
	state, why := s.TransferState, s.why()
	if e := s.ErrorInformation; e != nil && e.Code == string(contract.InDoubt) { // the payment API has no such state
		state, why = e.Code, e.Description
	}
	fmt.Fprintf(w, "payment %s: %s", s.TransactionID, state)
	if s.CompletedTimestamp != "" {
		fmt.Fprintf(w, " at %s", s.CompletedTimestamp)
	}
	fmt.Fprintln(w)
	if why != "" {
		fmt.Fprintln(w, "because: "+why)
	}
	if d := s.Details; d != nil {
		if s.ErrorInformation == nil && d.Reason != "" {
			fmt.Fprintln(w, "because: "+d.Reason)
		}
		printParties(w, d)
		if d.HasIncident {
			fmt.Fprintln(w, "its flow has an incident: see payhub incident list")
		}
		for _, r := range d.Details.Returns {
			fmt.Fprintf(w, "return %q of %s %s is %s: %s\n", r.ID, r.Amount.Value, r.Amount.Currency, r.State, cmp.Or(r.Problem, r.TransactionID))
		}
		printLegs(w, d.Details)
		printTimeline(w, s.Timeline)
	}
}

// printParties says who pays whom. A request has that in the payment that it led to.
func printParties(w io.Writer, d *ops.Transfer) {
	if d.Details.Original != "" {
		fmt.Fprintln(w, originalText(d.Details))
	}
	printStart(w, d.Details.StartedBy, d.Details.Grant)
	if d.Details.TransferID != "" && d.Details.TransferID != d.TransactionID {
		fmt.Fprintln(w, "paid by payment "+d.Details.TransferID)
	}
	if d.Request && d.Payer == "" {
		fmt.Fprintf(w, "instance %d\n", d.InstanceKey)
		return
	}
	fmt.Fprintf(w, "%s %s from %s at %s to %s at %s, instance %d\n", d.Amount, d.Currency, d.Payer, d.Details.Payer.FSP, d.Payee,
		cmp.Or(d.PayeeTenant, d.Details.Payee.FSP), d.InstanceKey)
}

// printStart names the payment whose flow has started another one, if there is one.
func printStart(w io.Writer, parent, grant string) {
	switch {
	case grant != "":
		fmt.Fprintf(w, "started by payment %s under the grant %s\n", parent, grant)
	case parent != "":
		fmt.Fprintln(w, "started by payment "+parent)
	}
}

// printLegs writes one line per leg, followed by the operations that executed the legs.
func printLegs(w io.Writer, d ops.TransferDetails) {
	if len(d.Legs) == 0 {
		return
	}
	var rows [][]string
	for _, l := range d.Legs {
		amount := l.Amount.Value + " " + l.Amount.Currency
		rows = append(rows, []string{l.ID, string(l.Side), amount, l.Place.String(), l.Account, string(l.State), l.ProviderReference})
	}
	kit.Table(w, []string{"LEG", "SIDE", "AMOUNT", "PLACE", "ACCOUNT", "STATE", "EXTERNAL REFERENCE"}, rows)
	if len(d.Movements) == 0 {
		return
	}
	rows = nil
	for _, m := range d.Movements {
		rows = append(rows, []string{string(m.Operation), cmp.Or(m.State, string(m.Outcome)), m.Key, cmp.Or(m.Reason, string(m.Code))})
	}
	kit.Table(w, []string{"OPERATION", "STATE", "IDEMPOTENCY KEY", "REASON"}, rows)
}

// printSteps writes one line per step with its time since the start.
func printSteps(w io.Writer, steps []ops.Step, start int64) {
	for _, step := range steps {
		left := step.State
		if step.LeftAt > 0 {
			left += " after " + (time.Duration(step.LeftAt-step.EnteredAt) * time.Millisecond).String()
		}
		fmt.Fprintf(w, "  +%4d ms  %-28s %-24s %s\n", step.EnteredAt-start, step.ElementID, step.Type, left)
	}
}
