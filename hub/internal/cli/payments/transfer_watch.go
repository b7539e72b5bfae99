package payments

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/ops"
)

// transferWatch follows a payment and prints its way.
type transferWatch struct {
	app   *kit.App
	order transferOrder
}

// simLedger is the answer of GET /sim/ledgers/{tenant}/accounts, as far as it is shown.
type simLedger struct {
	Accounts []struct {
		Currency string `json:"currency"`
		Balance  string `json:"balance"`
		Held     string `json:"held"`
		Aliases  []struct {
			Identifier string `json:"identifier"`
		} `json:"aliases"`
	} `json:"accounts"`
}

// follow waits for the end of the payment, and prints each state it takes, its steps and both
// ledgers. It fails unless the payment is committed.
func (t transferWatch) follow(ctx context.Context, id string) error {
	const what = "payment create"
	t.say("payment  %s accepted by %s: %s %s from %s to %s", id, t.order.tenant, t.order.amount, t.order.currency, t.order.payer, t.order.payee)
	started, state := time.Now(), channelTransfer{}
	for last := ""; !state.final(); {
		var err error
		if state, err = transferState(ctx, t.app, what, t.order.tenant, id); err != nil {
			return err
		}
		if state.TransferState != last {
			last = state.TransferState
			t.say("  +%4d ms  %s", time.Since(started).Milliseconds(), last)
		}
		if state.final() {
			break
		}
		if time.Since(started) > t.order.wait {
			why := fmt.Sprintf("the payment is %s after %s: %s", state.TransferState, t.order.wait, state.why())
			return kit.Failed(what, strings.TrimSuffix(why, ": "), "payhub payment show "+id)
		}
		select {
		case <-ctx.Done():
			return kit.Failed(what, "interrupted while the payment is "+state.TransferState, "payhub payment show "+id)
		case <-time.After(20 * time.Millisecond):
		}
	}
	// A caller who may not read the operations store gets no steps.
	details, _ := awaitDetails(ctx, t.app, id, 3*time.Second, func(d *ops.Transfer) bool { return d.EndedAt > 0 })
	if details != nil {
		t.say("steps    (instance %d)", details.InstanceKey)
		if t.app.Output == "text" {
			printSteps(t.app.Out, details.Steps, details.StartedAt)
			printLegs(t.app.Out, details.Details)
		}
	}
	t.ledgers(ctx, "after")
	_, base, _ := t.app.HTTPClient() // the requests before this have used it
	t.say("details  %s/v1/payments/%s (header Platform-TenantId: %s)", base, id, t.order.tenant)
	t.say("         %s/api/v1/transfers/%s", base, id)
	if t.app.Output == "json" {
		if err := t.app.Print(shownTransfer{channelTransfer: state, Details: details}, func(io.Writer) {}); err != nil {
			return err
		}
	}
	if state.TransferState != "COMMITTED" {
		return kit.Failed(what, fmt.Sprintf("the payment is %s: %s", state.TransferState, state.why()), "")
	}
	return nil
}

// ledgers prints the two parties' accounts in dev's ledgers; elsewhere there is nothing to show.
func (t transferWatch) ledgers(ctx context.Context, when string) {
	for _, side := range []struct{ tenant, party string }{{t.order.tenant, t.order.payer}, {t.order.payeeTenant, t.order.payee}} {
		if side.tenant == "" {
			continue
		}
		var answer simLedger
		call := kit.HTTPCall{Method: http.MethodGet, Path: "/sim/ledgers/" + url.PathEscape(side.tenant) + "/accounts"}
		err := t.app.CallHTTP(ctx, "ledgers", call, &answer)
		if kit.HasStatus(err, http.StatusForbidden) {
			return
		}
		if err != nil {
			continue
		}
		for _, account := range answer.Accounts {
			for _, alias := range account.Aliases {
				if alias.Identifier != side.party || account.Currency != t.order.currency {
					continue
				}
				t.say("ledger   %s %-6s  %s: %s %s, held %s", side.tenant, when, side.party, account.Balance, account.Currency, account.Held)
			}
		}
	}
}

// say prints a line for a person; JSON output has none.
func (t transferWatch) say(format string, args ...any) {
	if t.app.Output == "text" {
		fmt.Fprintf(t.app.Out, format+"\n", args...)
	}
}
