package safeguards

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/execution/receipts"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/payhub/payhub/hub/internal/orders/starts"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/hub/internal/rules/payers"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/claim"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// safeguards implements executor.Safeguards on the engine.
type safeguards struct {
	host    *Host
	barrier *restored.Barrier
}

func (s safeguards) Recovered(ctx context.Context, accepted time.Time) error {
	return s.barrier.Check(ctx, accepted)
}

func (s safeguards) BindParty(ctx context.Context, p *payment.Payment, leg string, lookUp payers.Lookup) (*payers.Binding, error) {
	if err := s.Recovered(ctx, time.UnixMilli(p.History.AcceptedAt)); err != nil {
		return nil, err
	}
	if leg == payment.PayeeLeg { // The payee may have the payer's phone number, at another institution.
		return payers.Order{Engine: s.host.Client, Tenant: p.Terms.Owner(), ID: p.Terms.TransactionID + "/payee"}.Bind(ctx, p.Terms.Payee, lookUp)
	}
	order := payers.Order{Engine: s.host.Client, Tenant: p.Terms.Tenant, ID: p.Terms.TransactionID}
	return order.Bind(ctx, p.Terms.Payer, lookUp)
}

func (s safeguards) Claim(ctx context.Context, c claim.Claimant) (payment.Claim, error) {
	return claim.Acquire(ctx, s.host.Client, c)
}

func (s safeguards) ClaimLateReceipt(
	ctx context.Context, at payment.Place, collection, receipt string, amount money.Amount,
) (string, error) {
	on, err := findRail(s.host, at)
	if err != nil {
		return "", err
	}
	if on == nil {
		return "", errors.New("this node lacks the rail " + at.String())
	}
	return receipts.Receipt{On: on, Reference: receipt, Amount: amount}.ClaimForCollection(ctx, collection)
}

// findRail returns nil if the node lacks the rail.
func findRail(h *Host, at payment.Place) (*places.Configured, error) {
	opened, err := h.rails()
	return opened.Find(at.Tenant, at.Rail), err
}

func (s safeguards) Recount(ctx context.Context, refund payment.Terms) (string, error) {
	return s.host.refunds.Recount(ctx, refund)
}

func (s safeguards) Lacking(ctx context.Context, refund payment.Terms, debit string) (money.Amount, error) {
	return s.host.refunds.Lacking(ctx, refund, debit)
}

func (s safeguards) WhyNotSend(ctx context.Context, t payment.Terms) (string, error) {
	return whyNotSend(ctx, s.host, t)
}

// whyNotSend is the last check of a payment that has waited, before it is sent or sealed.
func whyNotSend(ctx context.Context, h *Host, t payment.Terms) (string, error) {
	if t.Refund != nil {
		return refund.WhyNotSend(ctx, h.refunds, t)
	}
	if t.IsRepeat() {
		return archive.Attempts{Engine: h.Client, Archive: h.archive}.WhyNotSend(ctx, t)
	}
	return batch.WhyNotSend(ctx, h.Client, t.Tenant, t.BatchID, t.TransactionID, t.RetryOf)
}

func (s safeguards) Lineage(ctx context.Context, p *payment.Payment) (*lineage.Lineage, error) {
	return s.host.refunds.Lineage(ctx, p)
}

func (s safeguards) Granted(ctx context.Context, parent *payment.Payment) ([]*payment.Payment, error) {
	return s.takeBacks().Started(ctx, parent)
}

func (s safeguards) TakeBack(ctx context.Context, p *payment.Payment) error {
	if err := s.Recovered(ctx, time.Time{}); err != nil { // A restore may have lost the parent, a start or an earlier take-back.
		return err
	}
	err := s.takeBacks().After(ctx, p)
	if errors.Is(err, starts.ErrExpired) {
		return s.OpenException(ctx, p, "grant.not-taken-back", err.Error()+". Find what it has paid in the books, and take that back there")
	}
	return err
}

func (s safeguards) StartHooks(ctx context.Context, owner int64, p *payment.Payment) error {
	unstarted, err := newScreener(s.host).StartCommitted(ctx, p)
	for _, hook := range unstarted { // The error names no hook, because the payment's tenant reads it.
		reason := hook.Reason + ". The payment stands, and the hook starts once a process with that id is deployed"
		err = cmp.Or(s.openException(ctx, hook.Tenant, p, executor.MessageStartFailed, reason), errors.New("its process is not deployed"))
	}
	if err != nil {
		return err
	}
	_, _, err = s.host.Client.AppendJournal(ctx, sdk.Append{
		Instance: owner, Name: payment.EntryHooksStarted, Variables: struct{}{}, Unique: true,
	})
	return err
}

func (s safeguards) takeBacks() starts.TakeBacks {
	return starts.TakeBacks{Client: s.host.Client, Refunds: s.host.refunds, Counter: newGrantCounter(s.host), Archive: s.host.archive}
}

func (s safeguards) OtherAttempts(ctx context.Context, p *payment.Payment) ([]*payment.Payment, error) {
	return archive.Attempts{Engine: s.host.Client, Archive: s.host.archive}.Others(ctx, p)
}

func (s safeguards) Reopened(ctx context.Context, p *payment.Payment) error {
	// A caller is called back once for each change, and each reopening is one.
	return paymentChanged(ctx, s.host.Client, endedPayment(p.Terms), contract.Change(p.History.Reopened))
}

func endedPayment(t payment.Terms) contract.EndedPayment {
	return contract.EndedPayment{TransactionID: t.TransactionID, Tenant: t.Owner(), PayeeTenant: t.PayeeTenant, CorrelationID: t.CorrelationID}
}

func (s safeguards) ReportRefund(ctx context.Context, transfer *payment.Payment) error {
	return newReturns(s.host, inbox.New(s.host.Client)).ReportRefund(ctx, transfer)
}

func (s safeguards) CheckDenied(ctx context.Context, p *payment.Payment, r payment.Return) error {
	return newReturns(s.host, inbox.New(s.host.Client)).CheckDenied(ctx, p, r)
}

func (s safeguards) OpenException(ctx context.Context, p *payment.Payment, name, reason string) error {
	return s.openException(ctx, p.Terms.Owner(), p, name, reason)
}

func (s safeguards) openException(ctx context.Context, tenant string, p *payment.Payment, name, reason string) error {
	t := p.Terms
	variables, err := json.Marshal(map[string]string{"reason": reason})
	if err != nil {
		return err
	}
	body := reason
	if parent := t.ParentID(); parent != "" { // Staff must look at it too, because its flow has relied on this payment.
		body += "\nThis payment was started by the payment " + parent + "."
	}
	key := entry.KeyOf(t)
	_, err = inbox.New(s.host.Client).Receive(ctx, contract.Inbound{
		Tenant: tenant, Channel: contract.ChannelOperator, Source: "payment " + t.TransactionID, Name: name, Key: t.TransactionID,
		ID: journal.TransactionID(t.TransactionID, name, reason), Variables: variables, Raw: contract.RawMessage{Body: body},
		Aliases: []contract.Alias{{API: key.API, Key: key.Key}}, Facts: contract.Facts{State: "needs an operator"},
	})
	return err
}
