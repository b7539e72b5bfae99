//go:build integration || slow

package histories

import (
	"fmt"
	"slices"
	"strings"
)

// effect is what an approver is shown of an action.
type effect struct {
	Movements []struct {
		From, To struct{ Role, Rail, Account string }
		Amount   struct {
			Amount   cents
			Currency string
		}
	}
	Warnings []warning
	Attempts []string
}

type warning struct{ Code, TransactionID string }

func (e effect) warns(code string) bool {
	return slices.ContainsFunc(e.Warnings, func(w warning) bool { return w.Code == code })
}

// preview is the response to a dry run.
type preview struct {
	Approval    bool
	TypedEffect effect
}

func (h *hub) preview(path string, body object) (shown preview, got response) {
	body["reason"] = "a history"
	got = h.post(operator, "/api/v1"+path+"?dryRun=true", body)
	got.into(&shown)
	return shown, got
}

// noteAction keeps an action that is done for the judge, with the risks that its approver has accepted.
func (w *world) noteAction(a operatorAction) {
	for _, risk := range a.Action.TypedEffect.Warnings {
		if m := w.owners[risk.TransactionID]; m != nil && risk.Code == "paid-again" {
			m.doubleExcuse = "the approver was shown that the payment has been made again"
		}
	}
	if len(a.Action.TypedEffect.Movements) == 0 || a.isRelink { // The result of a relink names only one of its two payments.
		return
	}
	id := uuidPattern.FindString(fmt.Sprint(a.Result.Items))
	if _, isRepeat := w.approved[id]; id != "" && !isRepeat && w.paymentNamed(id) == nil {
		w.approved[id] = a.Action.TypedEffect
	}
}

// judgeEffect compares the payment of an action with what its approver was shown. An account may reject its part, which is then owed
// or in suspense. The positions of an exchange have their own check.
func (w *world) judgeEffect(p *payment) {
	shown, isApproved := w.approved[p.ID]
	if !isApproved || p.State != committed || !strings.HasPrefix(p.CreatedBy, "operator:") {
		return
	}
	debits, credits := map[string]cents{}, map[string]cents{}
	for _, moved := range shown.Movements {
		amount := inDollars(moved.Amount.Amount, moved.Amount.Currency)
		debits[moved.From.Account] += amount
		credits[moved.To.Account] += amount
	}
	for account, change := range p.postings() {
		isDiverted := account == suspense && change > 0
		isPartlyOwed := p.has("debit", roleReceivable) && change >= -debits[account] && change <= credits[account]
		if isDiverted || isPartlyOwed || account == soldDollars || account == boughtEuros {
			continue
		}
		if change != credits[account]-debits[account] {
			w.fail(authority, "a "+p.Kind+" differs from its preview", w.owners[p.ID], "%s has posted %v, and its approver saw %+v",
				p.ID, p.postings(), shown.Movements)
			return
		}
	}
}

// twoOperators has the request of a step sent twice at the same time.
const twoOperators = " operators=|||two"

// submitAction posts an operator's request. If the step has two operators and the request needs an approver, only one may be accepted.
func (w *world) submitAction(path string, body object) response {
	post := func() response { return w.hub.post(operator, "/api/v1"+path, body) }
	if !w.hasRival {
		return post()
	}
	if shown, _ := w.hub.preview(path, body); !shown.Approval || !strings.HasPrefix(path, "/transfers/") {
		return post()
	}
	rival := make(chan response)
	go func() { rival <- post() }()
	own, other := post(), <-rival
	if own.ok() && other.ok() {
		w.fail(once, "two simultaneous requests both wait for approval", nil, "%s %v", path, body)
	}
	if own.ok() {
		return own
	}
	return other
}
