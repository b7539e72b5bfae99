package ops

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// TransferFilter says which payments are wanted; empty fields want all.
type TransferFilter struct {
	// Requests wants requests to pay and refunds instead of payments: their states are those of contract.RequestState.
	Requests bool
	// States are those of flows/contract; one of them is enough.
	States []string
	// Tenant is the payer's, PayeeTenant the payee's. AnyTenant is one of both.
	Tenant, PayeeTenant, AnyTenant string

	TransactionID string
	ClientRef     string // the caller's own reference, clientRefId
	CorrelationID string // the caller's own id, X-CorrelationID
	BatchID       string
	// Reference is any id or reference that a payment has: at a scheme, at a ledger, the caller's.
	Reference string

	PartyFilter
	// Amount is decimal text: 10.5 finds 10.50.
	Amount   string
	Currency string
	// Error is the code that a payment was rejected with, or a part of the reason why it is as it is.
	Error string
	// Started bounds the time at which it began.
	Started Period
	// Flow is the id of the process that the payment's instance runs, and Version one of its versions.
	Flow    string
	Version int32
	// CreatedBy is the key, user or rail that has ordered a payment, such as key:shop.
	CreatedBy string

	andCollections bool
}

// PartyFilter is the part of a [TransferFilter] that selects by the payer and the payee.
type PartyFilter struct {
	// PayerID and PayeeID are parties' identifiers without their type, PartyID that of either, PartyType the type of any party
	// that is asked for, such as MSISDN.
	PayerID, PayeeID, PartyID, PartyType string
	// PayerFSP and PayeeFSP are institutions.
	PayerFSP, PayeeFSP string
	// ByHolder lets PartyID be the beginning of a holder's name too. Names are personal data, so the caller checks who is searching.
	ByHolder bool
}

var transferList = listing[Transfer]{
	columns: `instance_key, kind, transaction_id, client_ref, correlation_id, tenant, payee_tenant, payer, payee, amount, currency, state, reason, code, failures,
	started_at, changed_at, ended_at, late, facts, EXISTS (SELECT 1 FROM incidents WHERE instance_key = payments.instance_key AND resolved_at = 0)
	OR EXISTS (SELECT 1 FROM instances JOIN incidents ON incidents.instance_key = instances.key
	WHERE instances.parent_key > 0 AND instances.parent_key = payments.instance_key AND incidents.resolved_at = 0) AS stuck`,
	table: "payments", key: "instance_key",
	sorts: map[string]order{
		"startedAt": {column: "started_at"}, "endedAt": {column: "ended_at"}, "changedAt": {column: "changed_at"}, "amount": {"amount_sorted", true},
		"state": {"state", true}, "transactionId": {sortedText("transaction_id"), true}, "payer": {sortedText("payer"), true},
		"payee": {sortedText("payee"), true}, "currency": {prefixOf("currency"), true},
	},
	then:  map[string]order{"state": {column: "started_at"}, "currency": {column: "started_at"}},
	first: "startedAt",
	scan: func(r row, t *Transfer) error {
		f, err := scanTransfer(r, t)
		t.Details.Summary = f.summarize(t)
		return err
	},
}

// scanTransfer reads the columns of transferList, and returns the payment's facts too.
func scanTransfer(r row, t *Transfer) (facts, error) {
	var kind, code, late, known string
	var failures int64
	err := r.Scan(&t.InstanceKey, &kind, &t.TransactionID, &t.ClientRef, &t.CorrelationID, &t.Tenant, &t.PayeeTenant, &t.Payer, &t.Payee,
		&t.Amount, &t.Currency, &t.State, &t.Reason, &code, &failures, &t.StartedAt, &t.ChangedAt, &t.EndedAt, &late, &known, &t.HasIncident)
	t.Request = kind == kindRequest
	f := readFacts([]byte(known))
	t.Details = f.details()
	t.Details.Code, t.Details.FailedAttempts = code, failures
	f.addPayment(t, []byte(known))
	if late != "" && err == nil {
		err = json.Unmarshal([]byte(late), &t.Late)
	}
	return f, err
}

var (
	transferStates = []contract.State{contract.Received, contract.Reserved, contract.Committed, contract.Aborted, contract.InDoubt}
	requestStates  = []contract.RequestState{contract.RequestReceived, contract.RequestPending, contract.RequestAccepted, contract.RequestRejected}
)

// Transfers lists payments, or requests for them, without their steps. They are sorted by startedAt, endedAt, changedAt, amount,
// state, transactionId, payer, payee or currency. No index has the end, the id or a party in order, so those sort all rows of the filter.
func (s *Store) Transfers(ctx context.Context, f TransferFilter, p Page) (List[Transfer], error) {
	return s.listTransfers(ctx, f, "", p)
}

// OwnedTransfers is [Store.Transfers], except that the filter's Tenant also selects the money that has come to it from a rail.
func (s *Store) OwnedTransfers(ctx context.Context, f TransferFilter, p Page) (List[Transfer], error) {
	owner := f.Tenant
	f.Tenant = ""
	return s.listTransfers(ctx, f, owner, p)
}

func (s *Store) listTransfers(ctx context.Context, f TransferFilter, owner string, p Page) (List[Transfer], error) {
	holder, err := s.takeHolder(ctx, &f)
	if err != nil {
		return List[Transfer]{}, err
	}
	filter, err := f.condition(f.andCollections)
	if err != nil {
		return List[Transfer]{}, err
	}
	if holder != "" {
		if err := filter.ofHolder(ctx, s, holder); err != nil {
			return List[Transfer]{}, err
		}
	}
	if f.Flow != "" {
		filter.ofFlow(f.Flow, f.Version)
	}
	if f.CreatedBy != "" {
		filter.ofCreator(f.CreatedBy)
	}
	if owner != "" {
		filter.indexed(owner, "tenant", "payee_tenant")
		filter.where(paymentOwner+" = ?", owner)
	}
	if f.Error != "" {
		filter.sharesFailure(ctx)
	}
	filter.ofFewPayments(ctx)
	c, err := filter.plan(ctx, s, p.Sort)
	if err != nil {
		return List[Transfer]{}, err
	}
	found, err := list(ctx, s, transferList, c, p)
	listed := len(found.Items)
	for _, reference := range []string{f.Reference, f.ClientRef, f.CorrelationID, f.BatchID} {
		matches := func(name string) bool { return name == reference }
		found.Items = slices.DeleteFunc(found.Items, func(t Transfer) bool { return reference != "" && !t.mayBeFoundBy(ctx, matches) })
	}
	found.Items = slices.DeleteFunc(found.Items, func(t Transfer) bool { return holder != "" && !t.isVisible(ctx) })
	// A narrowed row has no creator, so the payee's staff cannot confirm a guess.
	found.Items = slices.DeleteFunc(found.Items, func(t Transfer) bool { return f.CreatedBy != "" && t.Details.CreatedBy != f.CreatedBy })
	found.Total = max(0, found.Total-int64(listed-len(found.Items)))
	return found, err
}

func (f *TransferFilter) condition(andCollections bool) (c paymentCondition, err error) {
	kind := kindTransfer
	if f.Requests {
		kind = kindRequest
	}
	for _, state := range f.States {
		switch {
		case andCollections && slices.Contains(transferStates, contract.State(state)):
		case f.Requests && !slices.Contains(requestStates, contract.RequestState(state)):
			return c, fmt.Errorf("%w: a request's state is one of %v, not %q", ErrFilter, requestStates, state)
		case !f.Requests && !slices.Contains(transferStates, contract.State(state)):
			return c, fmt.Errorf("%w: a payment's state is one of %v, not %q", ErrFilter, transferStates, state)
		}
	}
	if andCollections {
		c.requestsOrCollections(f.States, f.Started)
	} else {
		c.where("kind = ?", kind)
		c.inStates(kind, f.States...)
	}
	c.hasOwnIndex = f.Error != ""
	for _, name := range []struct{ column, value string }{
		{"transaction_id", f.TransactionID}, {"client_ref", f.ClientRef}, {"correlation_id", f.CorrelationID}, {"batch_id", f.BatchID}, {"", f.Reference},
	} {
		if name.value == "" {
			continue
		}
		c.named(name.value)
		if name.column != "" {
			c.equal(name.column, name.value)
		}
	}
	f.parties(&c)
	c.atInstitution(f.PayerFSP, "payer_fsp", "tenant")
	c.atInstitution(f.PayeeFSP, "payee_fsp", "payee_tenant")
	if f.Amount != "" {
		amount := sortedAmount(f.Amount)
		if amount == "" {
			return c, fmt.Errorf("%w: %q is not a decimal amount such as 10.50", ErrFilter, f.Amount)
		}
		c.lookups = append(c.lookups, amountLookup(amount))
		c.equal("amount_sorted", amount)
	}
	c.indexed(f.Tenant, "tenant")
	c.indexed(f.PayeeTenant, "payee_tenant")
	c.indexed(f.AnyTenant, "tenant", "payee_tenant")
	c.indexed(f.Currency, "currency")
	if f.Error != "" {
		c.where("(code <> '' OR reason <> '')") // as the index payments_failed has it
		c.failed(f.Error)
	}
	c.within("started_at", f.Started)
	return c, nil
}

// failed demands a code, or a part of a reason.
func (c *condition) failed(text string) {
	c.where("(code = ? OR lower(reason) LIKE lower(?) ESCAPE '!')", strings.ToUpper(text), "%"+likeText(text)+"%")
}

// parties demands identifiers, and types, of parties.
func (f *TransferFilter) parties(c *paymentCondition) {
	either := f.PartyType
	for _, side := range []struct{ column, id string }{{"payer", f.PayerID}, {"payee", f.PayeeID}} {
		if side.id == "" {
			continue
		}
		c.namesParty(side.id, f.Started)
		text, args := partyIs(side.column, f.PartyType, side.id)
		c.where(text, args...)
		either = ""
	}
	if f.PartyID != "" {
		c.namesParty(f.PartyID, f.Started)
	}
	if f.PartyID == "" && either == "" {
		return
	}
	payer, args := partyIs("payer", f.PartyType, f.PartyID)
	payee, more := partyIs("payee", f.PartyType, f.PartyID)
	c.where("("+payer+" OR "+payee+")", append(args, more...)...)
}

// partyIs is the condition that a column, which holds type:id, has this type, this identifier, or both.
func partyIs(column, kind, id string) (text string, args []any) {
	switch {
	case id == "":
		return "(" + column + " >= ? AND " + column + " < ?)", []any{kind + ":", kind + ";"} // ; follows :
	case kind == "":
		return "(" + column + " = ? OR " + column + " LIKE ? ESCAPE '!')", []any{id, "%:" + likeText(id)}
	}
	return column + " = ?", []any{kind + ":" + id}
}

// likeText is a text as it stands in a pattern of LIKE with the escape character !.
func likeText(text string) string {
	return strings.NewReplacer("!", "!!", "%", "!%", "_", "!_").Replace(text)
}

// Transfer gives one payment, or request for one, by its transaction id or by the key of its instance, with the steps of that, or
// ErrNotFound. When both sides of a payment are of this hub, and a scheme is between, they have one transaction id: the side that wants
// somebody comes first, then the payer's.
func (s *Store) Transfer(ctx context.Context, id string) (t Transfer, err error) {
	read := func(r row) error { return transferList.scan(r, &t) }
	err = s.one(ctx, "SELECT "+transferList.columns+` FROM payments WHERE transaction_id = ? AND instance_key IN
		(SELECT instance_key FROM payment_names WHERE name = ?) ORDER BY CASE state WHEN 'IN_DOUBT' THEN 0 ELSE 1 END, stuck DESC, tenant DESC, instance_key LIMIT 1`, []any{id, id}, read)
	if key, wrong := strconv.ParseInt(id, 10, 64); errors.Is(err, ErrNotFound) && wrong == nil {
		err = s.one(ctx, "SELECT "+transferList.columns+" FROM payments WHERE instance_key = ?", []any{key}, read)
	}
	if err != nil {
		return t, err
	}
	t.narrow(ctx)
	events, err := s.History(ctx, t.InstanceKey)
	t.Steps = stepsOf(events)
	return t, err
}
