package work

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/hub/internal/orders/returns"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// exceptions are the messages in the exception queue, without those of breaks.
func exceptions(d Dependencies) source {
	stored := ops.NewOpenWork(d.Store)
	rows := func(ctx context.Context, p ops.WorkPage) ([]ops.WorkRow[ops.Inbound], error) {
		return stored.ExceptionRows(ctx, p)
	}
	return source{
		kind: kindExceptions, list: fromStore(rows, exceptionItem), count: stored.Exceptions,
		refresh: func(ctx context.Context, _ time.Time) error { return dismissSettled(ctx, d) },
	}
}

const (
	openReturn     = "rail.return"
	contradicted   = "payment.contradicted"
	creditedTwice  = "rail.credited-twice"
	collectedTwice = "payment.collected-twice"
	succeededLate  = "payment.succeeded-late"
	startFailed    = "payment.start-failed"
)

// ownExceptions are the messages that the hub itself puts into the queue, by name. Their key is the id of their payment.
// Each has a function that reports whether its cause has gone from that payment, or nil.
var ownExceptions = map[string]func(*lineage.Lineage) bool{
	contradicted:           isContradictionSettled,
	succeededLate:          isReturned,
	collectedTwice:         nil,
	startFailed:            nil, // Paying it again dismisses it.
	"grant.not-taken-back": nil,
	"batch.row-paid-twice": isReturned,
	creditedTwice:          isTakenBack,
	"rail.other-outcome":   isReturned,
	"rail.other-amount":    isReturned,
	"rail.not-configured":  nil,
	openReturn:             nil, // Booking it dismisses it.
}

func exceptionItem(m ops.Inbound) Item {
	item := Item{key: m.Key, Tenant: m.Tenant, Cause: string(m.Outcome), About: Subject{Message: m.Key, Instance: m.Status.Instance}}
	item.addAmount(m.Facts.Amount.Value, m.Facts.Amount.Currency)
	item.Facts.Personal = Personal{Payer: m.Facts.Payer, Payee: m.Facts.Payee, Message: m.Name + ", " + m.Source}
	settle := func(how contract.InboxAction, label string) Candidate {
		return post("settle:"+string(how), label, nil, "/api/v1/inbox/{key}/{action}", m.Key, string(how))
	}
	_, isOwn := ownExceptions[m.Name]
	switch {
	case isOwn:
		item.Cause, item.About.TransactionID = m.Name, m.Message.Key
		item.Facts.Personal = Personal{}
	case m.Name == submission.MessageResponse:
		describeResponse(&item, m)
	}
	switch m.Name {
	case openReturn:
		item.further = func(s subject) ([]Candidate, error) {
			first, err := beforeReturn(s, reportOf(m).ID)
			return append(first, bookUnnamedReturn(m, s)...), err
		}
	case startFailed:
		item.further = payAgainCandidates
	case contradicted, creditedTwice:
		item.further = func(s subject) ([]Candidate, error) { return append(relinkToHolder(s), neverMoved(s)...), nil }
	}
	if m.Name == collectedTwice {
		item.propose(post("refund", "Refund it to its payer", nil, "/api/v1/transfers/{id}/refund", paymentOf(m)))
	}
	if m.Name == openReturn {
		item.propose(returnCandidates(m)...)
		item.favour("return")
	}
	if !isOwn && m.Status.After != 0 { // It reports the success of a payment that has ended otherwise.
		item.propose(settle(contract.InboxCompensate, "Post the payment late"), settle(contract.InboxRefund, "Reverse the payee's credit"))
	}
	isForOperation := m.Name == places.MessageCallback || m.Name == places.MessagePush // No flow waits for those.
	if !isOwn && !isForOperation && m.Name != submission.MessageResponse {
		item.propose(settle(contract.InboxAttach, "Attach it to a payment"))
	}
	item.propose(settle(contract.InboxDismiss, "Dismiss it"))
	return item
}

// paymentOf returns an id of the payment that one of [ownExceptions] is about.
func paymentOf(m ops.Inbound) string {
	return Subject{Instance: m.Status.Instance, TransactionID: m.Message.Key}.payment()
}

// bookUnnamedReturn books an open return to which its rail has given no id, as a bank's statement does not.
func bookUnnamedReturn(m ops.Inbound, s subject) []Candidate {
	if slices.ContainsFunc(returnCandidates(m), func(c Candidate) bool { return c.ID == "return" }) {
		return nil
	}
	for _, r := range s.Payment.Returns {
		if r.ID == "" && r.State == payment.ReturnOpen && payment.Wire(r.Amount) == m.Facts.Amount {
			body := Body{"returnId": rail.ReturnReference(r.Operation), "amount": m.Facts.Amount.Value}
			return []Candidate{post("return", "Book the return", body, returnRoute, paymentOf(m))}
		}
	}
	return nil
}

// returnReport has the variables of an open return's message.
type returnReport struct {
	ID string `json:"providerReference"`
	returns.SchemeRefund
}

func reportOf(m ops.Inbound) (r returnReport) {
	_ = json.Unmarshal(m.Message.Variables, &r) // Without them, it can only be dismissed.
	return r
}

// returnCandidates returns the requests that put an open return right. Only booking it also dismisses its exception.
func returnCandidates(m ops.Inbound) (candidates []Candidate) {
	about := reportOf(m)
	if about.ID != "" && m.Facts.Amount.Value != "" {
		body := Body{"returnId": about.ID, "amount": m.Facts.Amount.Value}
		payout := cmp.Or(about.Payout, paymentOf(m))
		relink := Body{"returnId": about.ID, "amount": m.Facts.Amount.Value, "relink": true}
		candidates = append(candidates,
			post("return", "Book the return", body, returnRoute, payout),
			post("return:relink", "Move the return here from the wrong payment", relink, returnRoute, payout))
	}
	if about.EarlierReturn != "" {
		const label = "Take the operator's earlier return back, because it was this money"
		body := Body{"to": "position", "amount": about.Overlap}
		candidates = append(candidates, post("correct:position", label, body, correctRoute, about.EarlierReturn))
	}
	if about.Transfer != "" {
		candidates = append(candidates,
			post("correct", "Move the refund to another account", nil, correctRoute, about.Transfer),
			post("refund", "Send the refund back", nil, "/api/v1/transfers/{id}/refund", about.Transfer))
	}
	return candidates
}
