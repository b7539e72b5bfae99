// Package safeguards has the rules that span payments: those that the executor needs beyond a payment's own journal, the limits of
// payers and grants, and the reports of a late change.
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
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/hub/internal/rules/payers"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/claim"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// Service implements [executor.Safeguards] and [submission.Batches] on the engine.
type Service struct {
	Engine  *sdk.Client
	Refunds *refund.Service
	// Archive is nil without an operations store.
	Archive  *archive.Archive
	Rails    places.Set
	Places   *places.Directory
	Screener hooks.Screener
	Barrier  *restored.Barrier
}

// Recovered implements [executor.Safeguards].
func (s Service) Recovered(ctx context.Context, accepted time.Time) error {
	return s.Barrier.Check(ctx, accepted)
}

// BindParty implements [executor.Safeguards].
func (s Service) BindParty(ctx context.Context, p *payment.Payment, leg string, lookUp payers.Lookup) (*payers.Binding, error) {
	if err := s.Recovered(ctx, time.UnixMilli(p.History.AcceptedAt)); err != nil {
		return nil, err
	}
	if leg == payment.PayeeLeg { // The payee may have the payer's phone number, at another institution.
		return payers.Order{Engine: s.Engine, Tenant: p.Terms.Owner(), ID: p.Terms.TransactionID + "/payee"}.Bind(ctx, p.Terms.Payee, lookUp)
	}
	order := payers.Order{Engine: s.Engine, Tenant: p.Terms.Tenant, ID: p.Terms.TransactionID}
	return order.Bind(ctx, p.Terms.Payer, lookUp)
}

// Claim implements [executor.Safeguards].
func (s Service) Claim(ctx context.Context, c claim.Claimant) (payment.Claim, error) {
	return claim.Acquire(ctx, s.Engine, c)
}

// ClaimLateReceipt implements [executor.Safeguards].
func (s Service) ClaimLateReceipt(
	ctx context.Context, at payment.Place, collection, receipt string, amount money.Amount,
) (string, error) {
	on := s.Rails.Find(at.Tenant, at.Rail)
	if on == nil {
		return "", errors.New("this node lacks the rail " + at.String())
	}
	return receipts.Receipt{On: on, Reference: receipt, Amount: amount}.ClaimForCollection(ctx, collection)
}

// Recount implements [executor.Safeguards].
func (s Service) Recount(ctx context.Context, refund payment.Terms) (string, error) {
	return s.Refunds.Recount(ctx, refund)
}

// Lacking implements [executor.Safeguards].
func (s Service) Lacking(ctx context.Context, refund payment.Terms, debit string) (money.Amount, error) {
	return s.Refunds.Lacking(ctx, refund, debit)
}

// WhyNotSend is the last check of a payment that has waited, before it is sent or sealed.
func (s Service) WhyNotSend(ctx context.Context, t payment.Terms) (string, error) {
	if t.Refund != nil {
		return refund.WhyNotSend(ctx, s.Refunds, t)
	}
	if t.IsRepeat() {
		return archive.Attempts{Engine: s.Engine, Archive: s.Archive}.WhyNotSend(ctx, t)
	}
	return batch.WhyNotSend(ctx, s.Engine, t.Tenant, t.BatchID, t.TransactionID, t.RetryOf)
}

// Lineage implements [executor.Safeguards].
func (s Service) Lineage(ctx context.Context, p *payment.Payment) (*lineage.Lineage, error) {
	return s.Refunds.Lineage(ctx, p)
}

// Granted implements [executor.Safeguards].
func (s Service) Granted(ctx context.Context, parent *payment.Payment) ([]*payment.Payment, error) {
	return s.takeBacks().Started(ctx, parent)
}

// TakeBack implements [executor.Safeguards].
func (s Service) TakeBack(ctx context.Context, p *payment.Payment) error {
	if err := s.Recovered(ctx, time.Time{}); err != nil { // A restore may have lost the parent, a start or an earlier take-back.
		return err
	}
	err := s.takeBacks().After(ctx, p)
	if errors.Is(err, starts.ErrExpired) {
		return s.OpenException(ctx, p, "grant.not-taken-back", err.Error()+". Find what it has paid in the books, and take that back there")
	}
	return err
}

// StartHooks implements [executor.Safeguards].
func (s Service) StartHooks(ctx context.Context, owner int64, p *payment.Payment) error {
	unstarted, err := s.Screener.StartCommitted(ctx, p)
	for _, hook := range unstarted { // The error names no hook, because the payment's tenant reads it.
		reason := hook.Reason + ". The payment stands, and the hook starts once a process with that id is deployed"
		err = cmp.Or(s.openException(ctx, hook.Tenant, p, executor.MessageStartFailed, reason), errors.New("its process is not deployed"))
	}
	if err != nil {
		return err
	}
	_, _, err = s.Engine.AppendJournal(ctx, sdk.Append{
		Instance: owner, Name: payment.EntryHooksStarted, Variables: struct{}{}, Unique: true,
	})
	return err
}

func (s Service) takeBacks() starts.TakeBacks {
	return starts.TakeBacks{Client: s.Engine, Refunds: s.Refunds, Counter: starts.NewCounter(s.Engine), Archive: s.Archive}
}

// OtherAttempts implements [executor.Safeguards].
func (s Service) OtherAttempts(ctx context.Context, p *payment.Payment) ([]*payment.Payment, error) {
	return archive.Attempts{Engine: s.Engine, Archive: s.Archive}.Others(ctx, p)
}

// Reopened implements [executor.Safeguards].
func (s Service) Reopened(ctx context.Context, p *payment.Payment) error {
	// A caller is called back once for each change, and each reopening is one.
	return s.PaymentChanged(ctx, endedPayment(p.Terms), contract.Change(p.History.Reopened))
}

// ReportRefund implements [executor.Safeguards].
func (s Service) ReportRefund(ctx context.Context, transfer *payment.Payment) error {
	return s.Returns(inbox.New(s.Engine)).ReportRefund(ctx, transfer)
}

// CheckDenied implements [executor.Safeguards].
func (s Service) CheckDenied(ctx context.Context, p *payment.Payment, r payment.Return) error {
	return s.Returns(inbox.New(s.Engine)).CheckDenied(ctx, p, r)
}

// OpenException implements [executor.Safeguards].
func (s Service) OpenException(ctx context.Context, p *payment.Payment, name, reason string) error {
	return s.openException(ctx, p.Terms.Owner(), p, name, reason)
}

func (s Service) openException(ctx context.Context, tenant string, p *payment.Payment, name, reason string) error {
	t := p.Terms
	variables, err := json.Marshal(map[string]string{"reason": reason})
	if err != nil {
		return err
	}
	body := reason
	if parent := t.ParentID(); parent != "" { // Staff must look at it too, because its flow has relied on this payment.
		body += "\nThis payment was started by the payment " + parent + "."
	}
	key, facts := entry.KeyOf(t), contract.Facts{State: "needs an operator"}
	if t.Start != nil && p.Status().State == contract.Aborted { // All of it may still be owed.
		facts.Amount = t.Amount
	}
	_, err = inbox.New(s.Engine).Receive(ctx, contract.Inbound{
		Tenant: tenant, Channel: contract.ChannelOperator, Source: "payment " + t.TransactionID, Name: name, Key: t.TransactionID,
		ID: journal.TransactionID(t.TransactionID, name, reason), Variables: variables, Raw: contract.RawMessage{Body: body},
		Aliases: []contract.Alias{{API: key.API, Key: key.Key}}, Facts: facts,
	})
	return err
}
