package starts

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/hub/internal/rules/grant"
	"github.com/payhub/payhub/hub/internal/rules/lookup"
	"github.com/payhub/payhub/hub/internal/rules/payers"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
)

// Agreements opens and cancels agreements. It keeps no state, and is safe for concurrent use.
type Agreements struct {
	Client *sdk.Client
	Orders *intake.Service
	Grants Grants
	// Retention is how long the engine keeps idempotency keys.
	Retention time.Duration
}

// Opening is a caller's request for an agreement.
type Opening struct {
	Tenant tenant.Tenant
	// Accounts are those that the caller is limited to. Empty is no limit.
	Accounts                []string
	CreatedBy, Process, Key string
	// Counterparty may be the zero value.
	Holder, Counterparty public.Party
	Variables            map[string]json.RawMessage
	// FindPayee returns the counterparty's holder where a payment in a currency would go. A scenario has none.
	FindPayee func(ctx context.Context, currency string) (payment.Holder, error)
}

// ErrAgreementEnded means that the key of an opening belongs to an agreement that the engine no longer has.
var ErrAgreementEnded = errors.New("the key has opened an agreement that has ended since")

// ErrOtherHolder means that the repeated opening of a lost agreement has found another account, as after an alias has moved.
var ErrOtherHolder = errors.New("the key has opened an agreement for another account than the holder has now: name that account")

const (
	// apiOpenings is the namespace of the registers that outlast the agreements. They have no personal data.
	apiOpenings    = "agreement.opening"
	entryCancelled = "cancelled"
	entryHolder    = "holder "
)

// Open opens an agreement, once for its key. A request that was accepted before gets its agreement, whoever has the holder's alias today.
func (a Agreements) Open(ctx context.Context, o Opening) (intake.Accepted, error) {
	agreement, err := a.describe(o)
	if err != nil {
		return intake.Accepted{}, err
	}
	key := journal.KeyOfAgreement(o.Tenant.ID, agreement.ID)
	switch view, err := a.Client.Lookup(ctx, key); {
	case err == nil:
		if earlier, found := entry.AgreementIn(view); !found || !bytes.Equal(earlier.Agreement.BodyHash, agreement.BodyHash) {
			return intake.Accepted{}, sdk.ErrKeyReused
		}
		return intake.Accepted{Key: key, Repeated: true}, nil
	case !errors.Is(err, sdk.ErrNotFound):
		return intake.Accepted{}, err
	}
	subject := entry.Subject{Tenant: o.Tenant.ID, Process: o.Process, Agreement: agreement}
	if err := a.admit(ctx, o.Tenant, subject); err != nil {
		return intake.Accepted{}, err
	}
	grants := a.Grants.OfAgreement(o.Tenant.ID, o.Process)
	i := slices.IndexFunc(grants, func(g grant.Grant) bool { return g.To.Party == contract.VarCounterparty })
	if i >= 0 && o.FindPayee != nil && agreement.Counterparty.ID != "" && payers.IsAlias(agreement.Counterparty) {
		if agreement.Payee, err = o.FindPayee(ctx, string(grants[i].Most.Currency)); err != nil {
			return intake.Accepted{}, err
		}
	}
	variables := map[string]any{
		contract.VarAgreement: agreement.ID, contract.VarCounterparty: nil,
		contract.VarHolder: contract.Holder{Party: agreement.Holder, Account: agreement.Account},
	}
	if agreement.Counterparty.ID != "" {
		variables[contract.VarCounterparty] = agreement.Counterparty
	}
	for name, value := range o.Variables {
		variables[name] = value
	}
	return a.Orders.StartFlow(ctx, sdk.Once{
		OnceKey: key, BodyHash: agreement.BodyHash, ProcessID: o.Process, Variables: variables, Journal: subject.Open(),
	})
}

// describe validates an opening, and returns its agreement without the holder's account.
func (a Agreements) describe(o Opening) (*entry.Agreement, error) {
	holder, problems := partyOf(o.Tenant, contract.VarHolder, o.Holder)
	if holder.FSP != "" && holder.FSP != o.Tenant.ID {
		problems.Add(intake.WrongPayerInstitution, "holder.institution", "must be the caller's tenant, %s", o.Tenant.ID)
	}
	var counterparty contract.Party
	if o.Counterparty.Identifier() != (contract.Party{}) {
		var more intake.Violations
		counterparty, more = partyOf(o.Tenant, contract.VarCounterparty, o.Counterparty)
		problems = append(problems, more...)
	}
	for _, name := range slices.Sorted(maps.Keys(o.Variables)) {
		if isReserved(name) {
			problems.Add(intake.Malformed, "variables", "must not have %.40q, because the hub sets that variable", name)
		}
	}
	isLimited := len(o.Accounts) > 0
	paysFromFixed := func(g grant.Grant) bool { return !g.PaysFromHolder() }
	switch {
	case problems.Err() != nil:
		return nil, problems.Err()
	case !(public.Viewer{Accounts: o.Accounts}).Covers(holder):
		return nil, &intake.ForbiddenError{Field: contract.VarHolder}
	case isLimited && slices.ContainsFunc(a.Grants.OfAgreement(o.Tenant.ID, o.Process), paysFromFixed):
		return nil, &intake.ForbiddenError{Field: "process", Problem: "pays from an account of the tenant, so a limited key cannot open it"}
	}
	content, err := json.Marshal([]any{o.Holder, o.Counterparty, o.Variables}) // It sorts the names.
	return &entry.Agreement{
		ID: journal.KeyOfProcess(o.Tenant.ID, o.Process, o.Key).Key, CreatedBy: o.CreatedBy, Key: o.Key, BodyHash: intake.Hash(content),
		ByLimitedKey: isLimited, Holder: holder, Counterparty: counterparty,
		Profiles: entry.Profiles{Holder: o.Holder.Profile(), Counterparty: o.Counterparty.Profile()},
	}, err
}

func partyOf(caller tenant.Tenant, field intake.Field, written public.Party) (contract.Party, intake.Violations) {
	party := written.Identifier()
	if party.ID == "" {
		var missing intake.Violations
		missing.Add(intake.Missing, field, "is required, because the process is an agreement")
		return party, missing
	}
	problems := slices.Concat(
		intake.CheckIdentifier(field+".type", party.Type, field+".id", party.ID), intake.CheckSegment(field+".subId", party.SubID))
	party, err := caller.Dial(party)
	if err != nil && len(problems) == 0 {
		problems.Add(intake.Malformed, field+".id", "%v", err)
	}
	return party, problems
}

// isReserved reports whether a variable could pass for a fact of the hub. With a transactionId, the stores would list a payment.
func isReserved(name string) bool {
	own := []string{
		contract.VarHolder, contract.VarCounterparty, contract.VarAgreement, contract.VarRequest, contract.VarBalance,
		contract.VarStartedPayment, contract.VarTransactionID, contract.VarTenant,
	}
	return slices.Contains(own, name) || strings.HasPrefix(strings.ToLower(name), "payhub")
}

// admit checks a new agreement, and gives it the holder's account.
func (a Agreements) admit(ctx context.Context, owner tenant.Tenant, subject entry.Subject) error {
	if err := a.Orders.CheckRecovered(ctx); err != nil {
		return err
	}
	agreement, party := subject.Agreement, subject.Agreement.Holder
	party.FSP = ""
	found, err := lookup.AtTenant(ctx, a.Client, owner.ID, owner.ID, party, "")
	agreement.Account, agreement.System = found.Account, owner.SystemOfAccount(found.Account)
	var problems intake.Violations
	switch unfit := a.Grants.CheckHolder(subject.HolderLeg()); {
	case err != nil:
		return err
	case found.IsRejected():
		problems.Add(intake.Unroutable, contract.VarHolder, "has no usable account: %s", cmp.Or(found.Reason, string(found.Code)))
	case found.Outcome != contract.Done || found.Account == "":
		return &intake.UnavailableError{Cause: errors.New("the holder's account system did not respond")}
	case unfit != nil:
		problems.Add(intake.Unroutable, contract.VarHolder, "%v", unfit)
	default:
		return a.claim(ctx, owner.ID, agreement)
	}
	return problems.Err()
}

// claim keeps a late repeat from opening an agreement again after its retention, which would undo a cancellation. One that a restore has
// lost has only what the recovery has recorded: its cancellation, or its holder.
func (a Agreements) claim(ctx context.Context, tenant string, agreement *entry.Agreement) error {
	entries, err := pinned(ctx, openings(a.Client, tenant, agreement.ID))
	if err != nil {
		return err
	}
	isCancelled := slices.ContainsFunc(entries, func(e sdk.JournalEntry) bool { return e.Name == entryCancelled })
	if isCancelled || a.Orders.Now().Sub(entries[0].At) >= a.Retention {
		return ErrAgreementEnded
	}
	isOtherHolder := func(e sdk.JournalEntry) bool {
		return strings.HasPrefix(e.Name, entryHolder) && e.Name != holderEntry(agreement)
	}
	if slices.ContainsFunc(entries, isOtherHolder) {
		return ErrOtherHolder
	}
	return nil
}

// holderEntry has only a hash of the account, because its register is kept for ever.
func holderEntry(a *entry.Agreement) string {
	return fmt.Sprintf("%s%.16x", entryHolder, intake.Hash([]byte(a.ID+"\x00"+a.Account)))
}

// KeepHolder lets an agreement that a restore has lost be opened again only for its first account. It is idempotent.
func KeepHolder(ctx context.Context, engine register.Engine, tenant string, a *entry.Agreement) error {
	return openings(engine, tenant, a.ID).Append(ctx, register.Pin(), sdk.Append{Name: holderEntry(a), Variables: struct{}{}, Unique: true})
}

func openings(engine register.Engine, tenant, id string) register.Register {
	return register.Register{Engine: engine, Key: sdk.OnceKey{Tenant: tenant, API: apiOpenings, Key: id}}
}

// KeepCancelled keeps a cancelled agreement that a restore has lost from being opened again. It is idempotent.
func KeepCancelled(ctx context.Context, engine register.Engine, tenant, id string) error {
	return openings(engine, tenant, id).Append(ctx, register.Pin(), sdk.Append{Name: entryCancelled, Variables: struct{}{}, Unique: true})
}

// Cancel cancels the instance of an agreement unless it has ended, and returns the agreement's state. Payments that have started continue.
func (a Agreements) Cancel(ctx context.Context, view sdk.InstanceView) (_ contract.AgreementState, err error) {
	if !view.Ended {
		if err = a.Client.Cancel(ctx, view.Key); status.Code(err) != codes.NotFound {
			return contract.AgreementCancelled, err
		}
		if view, err = a.Client.LookupInstance(ctx, view.Key); err == nil && !view.Ended {
			err = errors.New("the agreement is still ending")
		}
	}
	if view.Completed {
		return contract.AgreementCompleted, err
	}
	return contract.AgreementCancelled, err
}
