package starts

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/rules/grant"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
)

// agreementOf returns the authority of a job whose root instance is an agreement.
func (s *Service) agreementOf(job Job, root sdk.InstanceView) (authority, error) {
	subject, isOwn := entry.SubjectOfJob(job.JobInfo, root)
	switch {
	case !isOwn:
		return authority{}, incident("only the process that an agreement was opened with may use its grants, and no process that it calls")
	case root.Ended: // The job was delivered before the cancellation.
		return authority{}, reject(contract.CodeNotAdmitted, "the agreement is cancelled")
	}
	return authority{
		tenant: subject.Tenant, origin: "agreement\x00" + subject.Agreement.ID, recurs: true, hasNoParent: true,
		since:   func(ctx context.Context, id string) (time.Time, error) { return s.firstUse(ctx, subject.Tenant, id) },
		plan:    func(_ context.Context, r Request, _ string) (Plan, error) { return s.Grants.planAgreed(subject, r) },
		reserve: func(ctx context.Context, p Plan) error { return s.checkHolderOwesNothing(ctx, subject.Tenant, p) },
		isSame: func(started *payment.Payment, r Request) bool {
			agreed := started.Terms.Agreed()
			return agreed.Holder == subject.Agreement.Account && agreed.Grant == r.Grant &&
				(r.hasOrdered(started) || wasRestored(root, started))
		},
	}, nil
}

// checkHolderOwesNothing is all that a start without a parent needs before it begins. The payment counts itself against its limit.
func (s *Service) checkHolderOwesNothing(ctx context.Context, tenant string, p Plan) error {
	if p.Payer.Account != p.Start.Agreed.Holder {
		return nil
	}
	debt, err := s.Orders.Archive.DebtInCollection(ctx, tenant, p.Payer.Account)
	if debt != nil {
		return reject(contract.CodeNotAdmitted, "the holder owes a receivable, and pays nothing until that is collected")
	}
	return err
}

// planAgreed plans a start of an agreement. Its request chooses only the grant and the amounts.
func (all Grants) planAgreed(subject entry.Subject, r Request) (Plan, error) {
	grants, agreement, holder := all.OfAgreement(subject.Tenant, subject.Process), subject.Agreement, subject.HolderLeg()
	i := slices.IndexFunc(grants, func(g grant.Grant) bool { return g.Name == r.Grant })
	switch {
	case r.Grant == "":
		return Plan{}, malformed(contract.CodeNotAdmitted, "an agreement pays only under a named grant: set request.grant")
	case i < 0:
		return Plan{}, malformed(contract.CodeNotAdmitted, "the tenant has no grant %q for the process %s", r.Grant, subject.Process)
	}
	g := grants[i]
	amount, maxDebit, err := r.amounts(g.Most.Currency)
	if err != nil {
		return Plan{}, err
	}
	payer, _ := g.From.OwnAccount(holder)
	payee, isOwn := g.To.OwnAccount(holder)
	plan := Plan{Payer: payer, Payee: agreement.Counterparty, To: agreement.Profiles.Counterparty, Amount: amount}
	agreed := payment.Agreed{ID: agreement.ID, Grant: g.Name, Holder: holder.Account}
	if isOwn {
		plan.Payee, plan.To, agreed.Payee, plan.PayeeSystem = payee.Party, payment.Profile{}, payee.Account, payee.System
		plan.Payee.FSP = subject.Tenant
	} else {
		plan.PayeeAtAcceptance = agreement.Payee
	}
	if g.PaysFromHolder() {
		plan.From = agreement.Profiles.Holder
	} else if g.To.Party == contract.VarHolder {
		plan.To = agreement.Profiles.Holder
	}
	plan.Start = payment.Start{Name: r.Name, MaxDebit: maxDebit, Grant: g.Limit, Agreed: agreed}
	switch unfit := all.CheckHolder(holder); {
	case unfit != nil:
		return plan, reject(contract.CodeNotAdmitted, "the holder's account %v", unfit)
	case agreement.ByLimitedKey && !g.PaysFromHolder():
		return plan, reject(contract.CodeNotAdmitted, "a limited key has opened the agreement, so only its holder may pay")
	case maxDebit.Minor > g.Most.Minor:
		return plan, reject(contract.CodeLimitExceeded, "the grant %s allows %s with fees, and not %s", g.Name, g.Most, maxDebit)
	case isOwn && payee.Account == payer.Account:
		return plan, reject(contract.CodeNotAdmitted, "the grant %s would pay its own account", g.Name)
	case !isOwn && agreement.Counterparty.ID == "":
		return plan, reject(contract.CodeNotAdmitted, "the agreement has no counterparty")
	}
	return plan, nil
}

// refunded returns what has gone back of an agreement's payment. It is empty for any other payment.
func (s *Service) refunded(ctx context.Context, started *payment.Payment) (json.Number, error) {
	switch {
	case started.Terms.Agreed().ID == "":
		return "", nil
	case started.Status().State != contract.Committed:
		return "0", nil
	}
	l, err := s.Orders.Refunds().Lineage(ctx, started)
	if err != nil {
		return "", err
	}
	return json.Number(l.GoneBack().Decimal()), nil
}
