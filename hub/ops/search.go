package ops

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// Found is what a search came upon, a few of each kind, newest first.
type Found struct {
	Transfers []Transfer `json:"transfers"`
	Requests  []Transfer `json:"transactionRequests"`
	Instances []Instance `json:"instances"`
	Incidents []Incident `json:"incidents"`
	Inbound   []Inbound  `json:"inbound"`
	Messages  []Message  `json:"messages"`
	// Others are batches, actions, breaks and reconciliations.
	Others []Hit `json:"others,omitempty"`
}

// mostFound is how many of each kind a search gives, shortest how long a text must be that is looked for as the beginning of a
// name or as a part of an error.
const (
	mostFound = 10
	shortest  = 4
)

// Search looks for what an operator has in hand: a transaction id or its beginning, the caller's own reference, a party, a phone
// number in any spelling, an amount (10.50, or 10.50 USD), any key of the engine, a reference of a scheme or ledger, or a part
// of an error's text: that of an incident, or why a payment was aborted.
func (s *Store) Search(ctx context.Context, text string) (found Found, err error) {
	text = strings.TrimSpace(text)
	if text == "" {
		return found, fmt.Errorf("%w: the search text is empty", ErrFilter)
	}
	found = Found{Transfers: []Transfer{}, Requests: []Transfer{}, Instances: []Instance{}, Incidents: []Incident{}, Inbound: []Inbound{}, Messages: []Message{}}
	if found.Others, err = searchOthers(ctx, s, text); err != nil {
		return found, err
	}
	return found, errors.Join(s.searchPayments(ctx, text, &found), s.searchKey(ctx, text, &found), s.searchErrors(ctx, text, &found), s.searchMessages(ctx, text, &found))
}

// searchPayments looks for payments by what they can be found by.
func (s *Store) searchPayments(ctx context.Context, text string, found *Found) error {
	if _, id, typed := strings.Cut(text, ":"); typed && partyLike(text) {
		text = id
	}
	text = asIndexed(text)
	amount, currency, _ := strings.Cut(text, " ")
	from, to := text, text
	if len(text) >= shortest {
		to = text + "\U0010FFFF" // whatever begins with it
	}
	keys := `SELECT instance_key FROM (SELECT instance_key FROM payment_names WHERE name = ? ORDER BY instance_key DESC LIMIT 100) AS exact
		UNION SELECT instance_key FROM (SELECT instance_key FROM payment_names WHERE name > ? AND name < ? LIMIT 100) AS longer`
	args := []any{text, from, to}
	if sortedAmount(amount) != "" {
		args[0] = plainAmount(amount)
	}
	if spellings := phoneSpellings(text); spellings != nil {
		var phone condition
		phone.among("name", spellings)
		keys += " UNION SELECT instance_key FROM (SELECT instance_key FROM payment_names" + phone.sql() +
			" ORDER BY instance_key DESC LIMIT 100) AS phone"
		args, currency = append(args, phone.args...), ""
	}
	for _, kind := range []struct {
		name string
		into *[]Transfer
	}{{kindTransfer, &found.Transfers}, {kindRequest, &found.Requests}} {
		var c condition
		c.where("instance_key IN ("+keys+")", args...)
		c.where("kind = ?", kind.name)
		if sortedAmount(amount) != "" {
			c.equal("currency", strings.ToUpper(currency))
		}
		list, err := list(ctx, s, transferList, c, Page{Limit: mostFound})
		if err != nil {
			return err
		}
		*kind.into = list.Items
	}
	return nil
}

// partyLike tells whether a text is a party as lists write it: type:id.
func partyLike(text string) bool {
	kind, _, _ := strings.Cut(text, ":")
	return kind != "" && strings.Trim(kind, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_") == ""
}

// searchKey looks for the instance that a key of the engine belongs to.
func (s *Store) searchKey(ctx context.Context, text string, found *Found) error {
	key, err := strconv.ParseInt(text, 10, 64)
	if err != nil || key < 1<<partitionBits {
		return nil
	}
	var owner int64
	err = s.one(ctx, `SELECT instance_key FROM incidents WHERE key = ? UNION ALL SELECT instance_key FROM jobs WHERE key = ? UNION ALL
		SELECT instance_key FROM timers WHERE key = ? UNION ALL SELECT instance_key FROM subscriptions WHERE key = ?`, []any{key, key, key, key}, func(r row) error { return r.Scan(&owner) })
	if errors.Is(err, ErrNotFound) {
		owner, err = s.owner(ctx, key)
	}
	if err == nil {
		var i Instance
		if i, err = s.Instance(ctx, owner); err == nil {
			i.Steps, i.OmittedSteps = nil, nil
			found.Instances = append(found.Instances, i)
		}
	}
	if errors.Is(err, ErrNotFound) {
		return nil
	}
	return err
}

// recentErrors is how many incidents, and how many aborted payments, are looked through for a text.
const recentErrors = 5_000

// searchErrors looks for incidents by a part of their text or by their error type, and for aborted payments by a part of the reason or by
// their code, unless the text is what a payment is called by.
func (s *Store) searchErrors(ctx context.Context, text string, found *Found) error {
	if len(text) < shortest {
		return nil
	}
	var c condition
	c.where("key IN (SELECT key FROM incidents ORDER BY created_at DESC LIMIT ?)", recentErrors)
	c.where("(lower(error) LIKE lower(?) ESCAPE '!' OR error_type = ?)", "%"+likeText(text)+"%", strings.ToUpper(text))
	incidents, err := list(ctx, s, incidentList, c, Page{Limit: mostFound})
	if err != nil {
		return err
	}
	found.Incidents = incidents.Items
	if len(found.Transfers) > 0 {
		return nil
	}
	var aborted condition
	aborted.where("instance_key IN (SELECT instance_key FROM payments WHERE kind = ? AND state = ? ORDER BY started_at DESC LIMIT ?)", kindTransfer, string(contract.Aborted), recentErrors)
	aborted.failed(text)
	aborted.sharesFailure(ctx)
	transfers, err := list(ctx, s, transferList, aborted, Page{Limit: mostFound})
	if err == nil {
		found.Transfers = transfers.Items
	}
	return err
}

// searchMessages looks for messages from outside by their key, and for kept ones by what they are to be correlated with.
func (s *Store) searchMessages(ctx context.Context, text string, found *Found) error {
	var outside, kept condition
	outside.where("key = ?", text)
	inbound, err := list(ctx, s, inboundList, outside, Page{Limit: mostFound})
	if err != nil {
		return err
	}
	for i := range inbound.Items {
		inbound.Items[i].Message = nil
	}
	kept.where("(correlation_key = ? OR message_id = ?)", text, text)
	messages, err := list(ctx, s, messageList, kept, Page{Limit: mostFound})
	if err != nil {
		return err
	}
	found.Inbound, found.Messages = inbound.Items, messages.Items
	return nil
}
