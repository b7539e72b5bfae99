package ops

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
)

// Inbound is a message from outside, and what became of it.
type Inbound struct {
	InstanceKey int64                  `json:"processInstanceKey,string"`
	Key         string                 `json:"key"`
	Tenant      string                 `json:"tenantId"`
	Channel     string                 `json:"channel"`
	Source      string                 `json:"source"`
	Name        string                 `json:"name"`
	Outcome     contract.InboxOutcome  `json:"outcome"`
	Open        bool                   `json:"open"` // a person must decide
	Since       int64                  `json:"since"`
	ChangedAt   int64                  `json:"changedAt"`
	Status      contract.InboundStatus `json:"status"`
	Facts       contract.Facts         `json:"facts"`
	// Message and Matches are those of a single one: as it came, and the payments that it may be about, best first.
	Message *contract.Inbound `json:"message,omitempty"`
	Matches []Match           `json:"matches,omitempty"`
}

// Match is a payment that an inbound message may be about.
type Match struct {
	Transfer Transfer `json:"transfer"`
	Because  []string `json:"because"` // what they have in common: amount, payer, payee, time
}

// InboundChange is what is new about a message from outside. Empty is unchanged.
type InboundChange struct {
	Status    json.RawMessage
	Message   json.RawMessage
	ChangedAt int64
}

// InboundProcess is the process id of the instances that messages from outside are.
const InboundProcess = contract.InboundMessage

// Note takes a root variable of such an instance, and tells whether it matters.
func (c *InboundChange) Note(name string, value json.RawMessage, now int64) bool {
	switch name {
	case contract.VarInbound:
		c.Status = value
	case contract.VarMessage:
		c.Message = value
	default:
		return false
	}
	c.ChangedAt = now
	return true
}

// InboundOfReceipt reads the engine's receipt of a delivered message. It returns nil if the inbox did not write the receipt.
func InboundOfReceipt(receipt []byte, receiver, now int64) *InboundChange {
	var v struct {
		Message json.RawMessage        `json:"message"`
		Inbound contract.InboundStatus `json:"inbound"`
	}
	if json.Unmarshal(receipt, &v) != nil || v.Inbound.Key == "" {
		return nil
	}
	v.Inbound.Instance = receiver
	status, _ := json.Marshal(v.Inbound) // it was just decoded
	return &InboundChange{Status: status, Message: v.Message, ChangedAt: now}
}

// InboundFilter says which messages from outside are wanted; empty fields want all.
type InboundFilter struct {
	Outcome string
	Tenant  string
	// Open is true or false: whether a person must decide.
	Open string
	// Age is the least time since they were received, such as 10m.
	Age string
	// WithoutBreaks leaves out the entries of reconciliation breaks.
	WithoutBreaks bool
}

var inboundList = listing[Inbound]{
	columns: "instance_key, key, tenant, channel, source, name, outcome, open, since, changed_at, status, message", table: "inbound", key: "instance_key",
	sorts: map[string]order{"since": {column: "since"}, "changedAt": {column: "changed_at"}}, first: "since",
	scan: func(r row, i *Inbound) error {
		var status, message string
		if err := r.Scan(&i.InstanceKey, &i.Key, &i.Tenant, &i.Channel, &i.Source, &i.Name, &i.Outcome, &i.Open, &i.Since, &i.ChangedAt, &status, &message); err != nil {
			return err
		}
		i.Message = &contract.Inbound{}
		err := errors.Join(json.Unmarshal([]byte(status), &i.Status), json.Unmarshal([]byte(message), i.Message))
		i.Facts = i.Message.Facts
		return err
	},
}

// Inbox lists messages from outside, without their content. It is sorted by since or changedAt.
func (s *Store) Inbox(ctx context.Context, f InboundFilter, p Page) (List[Inbound], error) {
	var c condition
	if f.Outcome != "" && !slices.Contains(contract.InboxOutcomes(), contract.InboxOutcome(f.Outcome)) {
		return List[Inbound]{}, fmt.Errorf("%w: a message's outcome is one of %v, not %q", ErrFilter, contract.InboxOutcomes(), f.Outcome)
	}
	c.equal("outcome", f.Outcome)
	c.equal("tenant", f.Tenant)
	if f.WithoutBreaks {
		c.where("source <> ?", BreakSource)
	}
	switch f.Open {
	case "":
	case "true":
		c.where("open = 1")
	case "false":
		c.where("open = 0")
	default:
		return List[Inbound]{}, fmt.Errorf("%w: open is true or false, not %q", ErrFilter, f.Open)
	}
	if f.Age != "" {
		age, err := time.ParseDuration(f.Age)
		if err != nil || age < 0 {
			return List[Inbound]{}, fmt.Errorf("%w: age is a duration such as 10m, not %q", ErrFilter, f.Age)
		}
		c.where("since <= ?", time.Now().Add(-age).UnixMilli())
	}
	found, err := list(ctx, s, inboundList, c, p)
	for i := range found.Items {
		found.Items[i].Message = nil
	}
	return found, err
}

// InboundMessage gives one message from outside by its key, with its content and without Matches; ErrNotFound.
// Of a message that was received several times it is the first.
func (s *Store) InboundMessage(ctx context.Context, key string) (i Inbound, err error) {
	err = s.one(ctx, "SELECT "+inboundList.columns+" FROM inbound WHERE key = ? ORDER BY CASE WHEN outcome = 'duplicate' THEN 1 ELSE 0 END, since LIMIT 1", []any{key}, func(r row) error {
		return inboundList.scan(r, &i)
	})
	return i, err
}

// matchTime is how far apart a payment and a message about it may be.
const matchTime = 48 * time.Hour

// MatchesOf finds payments that have facts in common with a message, most first. The instance that it is known to belong to is
// not guessed.
func (s *Store) MatchesOf(ctx context.Context, i Inbound) ([]Match, error) {
	f := i.Facts
	from, to := i.Since-matchTime.Milliseconds(), i.Since+matchTime.Milliseconds()
	// Each lookup has the period, because a usual amount or a merchant has ever more payments outside of it.
	var similar lookup
	for _, party := range []string{f.Payer, f.Payee} {
		query := "SELECT instance_key FROM payment_names WHERE " + prefixOf("name") + " = substr(?, 1, 64) AND listed_at BETWEEN ? AND ?"
		similar.add(lookup{query: query, args: []any{storable(party), from, to}})
	}
	if amount := sortedAmount(f.Amount.Value); amount != "" {
		const query = "SELECT instance_key FROM payments WHERE kind = ? AND amount_sorted = ? AND started_at BETWEEN ? AND ?"
		similar.add(lookup{query: query, args: []any{kindTransfer, amount, from, to}})
	}
	var c paymentCondition
	c.where("kind = ? AND (tenant = ? OR payee_tenant = ?)", kindTransfer, i.Tenant, i.Tenant)
	c.leadByKeys(s.amongResults(similar.query), similar.args...)
	query := "SELECT " + transferList.columns + " FROM payments" + c.sql() + " ORDER BY abs(started_at - ?) LIMIT 200"
	var found []Match
	err := s.eachBy(ctx, s.queries.queryForValues, query, append(c.args, i.Since), func(r row) error {
		var t Transfer
		err := transferList.scan(r, &t)
		t.narrow(ctx)
		if because := inCommon(f, t); len(because) > 0 {
			found = append(found, Match{t, because})
		}
		return err
	})
	slices.SortStableFunc(found, func(a, b Match) int { return len(b.Because) - len(a.Because) })
	return found[:min(len(found), 5)], err
}

// inCommon names the facts that a message and a payment have in common.
func inCommon(f contract.Facts, t Transfer) (because []string) {
	for _, c := range []struct {
		what string
		same bool
	}{
		{"amount", f.Amount.Value != "" && plainAmount(f.Amount.Value) == plainAmount(t.Amount) && (f.Amount.Currency == "" || f.Amount.Currency == t.Currency)},
		{"payer", names(t.Payer, f.Payer)},
		{"payee", names(t.Payee, f.Payee)},
	} {
		if c.same {
			because = append(because, c.what)
		}
	}
	if len(because) > 0 && !contract.State(t.State).Final() {
		because = append(because, "unsettled")
	}
	return because
}

// names tells whether a party's text (type:id) ends in an identifier.
func names(party, id string) bool {
	return id != "" && len(party) > len(id) && party[len(party)-len(id)-1:] == ":"+id
}

// InboxAges says how much waits, and since when (ms since the epoch; 0 when nothing does).
type InboxAges struct {
	Buffered, OldestBuffered int64
	Open, OldestOpen         int64
}

// InboxAges reads how many messages wait for an instance, and how many for a person.
func (s *Store) InboxAges(ctx context.Context) (a InboxAges, err error) {
	err = s.one(ctx, `SELECT
		(SELECT count(*) FROM inbound WHERE outcome = 'buffered'), (SELECT coalesce(min(since), 0) FROM inbound WHERE outcome = 'buffered'),
		(SELECT count(*) FROM inbound WHERE open = 1), (SELECT coalesce(min(since), 0) FROM inbound WHERE open = 1)`, nil, func(r row) error {
		return r.Scan(&a.Buffered, &a.OldestBuffered, &a.Open, &a.OldestOpen)
	})
	return a, err
}

// inbound brings the row of a message to what is known now, and gives the payment whose state follows it, if there is one. The message and
// its status may come one after the other.
func (t *transaction) inbound(key int64, c *InboundChange) (payment int64) {
	var status contract.InboundStatus
	var message contract.Inbound
	set := ""
	if c.Status == nil {
		c.Status = json.RawMessage("{}")
	} else {
		set = `key = excluded.key, outcome = excluded.outcome, open = excluded.open, since = excluded.since, changed_at = excluded.changed_at,
			payment_key = excluded.payment_key, status = excluded.status`
	}
	if c.Message == nil {
		c.Message = json.RawMessage("{}")
	} else {
		set = strings.TrimPrefix(set+", tenant = excluded.tenant, channel = excluded.channel, source = excluded.source, name = excluded.name, message = excluded.message", ", ")
	}
	if json.Unmarshal(c.Status, &status) != nil || json.Unmarshal(c.Message, &message) != nil {
		return 0 // another shape than the contract's: not ours
	}
	open := 0
	if status.Next == contract.InboxDesk {
		open = 1
	}
	t.exec(`INSERT INTO inbound (instance_key, key, tenant, channel, source, name, outcome, open, since, changed_at, payment_key, status, message)
		VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT (instance_key) DO UPDATE SET `+set,
		key, indexable(status.Key, 1), message.Tenant, message.Channel, message.Source, message.Name,
		indexable(string(status.Outcome), 1), open, status.Since.UnixMilli(), c.ChangedAt, status.After, string(c.Status), string(c.Message))
	if !status.Resolved.IsZero() {
		t.closeCaseOfMessage(status)
	}
	return status.After
}
