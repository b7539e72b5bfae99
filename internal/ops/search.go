package ops

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/rejection"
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
	// Rejections are requests that payhub has rejected.
	Rejections []rejection.Rejection `json:"rejections,omitempty"`
}

// mostFound is how many of each kind a search gives, shortest how long a text must be that is looked for as the beginning of a
// name or as a part of an error.
const (
	mostFound = 10
	shortest  = 4
)

// Search looks for what an operator has in hand: an id, a reference or a receipt in any case or by its beginning, a text that quotes a
// receipt, a party, a phone number in any spelling, an amount (10.50, or KES 1,500), any key of the engine, or a part of an error's
// text: that of an incident, or why a payment was aborted.
func (s *Store) Search(ctx context.Context, text string) (found Found, err error) {
	text = strings.TrimSpace(text)
	if text == "" {
		return found, fmt.Errorf("%w: the search text is empty", ErrFilter)
	}
	found = Found{Transfers: []Transfer{}, Requests: []Transfer{}, Instances: []Instance{}, Incidents: []Incident{}, Inbound: []Inbound{}, Messages: []Message{}}
	if found.Others, err = s.searchOthers(ctx, text); err != nil {
		return found, err
	}
	if err := s.searchRejections(ctx, text, &found); err != nil {
		return found, err
	}
	return found, errors.Join(s.searchPayments(ctx, text, &found), s.searchKey(ctx, text, &found), s.searchErrors(ctx, text, &found), s.searchMessages(ctx, text, &found))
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
	// A bound on the time makes this a range of the index payments_state. With a list of keys, PostgreSQL reads the whole table.
	const isAborted = "kind = '" + kindTransfer + "' AND state = '" + string(contract.Aborted) + "'"
	const oldest = "SELECT started_at FROM payments WHERE " + isAborted + " ORDER BY started_at DESC LIMIT 1 OFFSET ?"
	aborted.where(isAborted+" AND started_at >= coalesce(("+oldest+"), 0)", recentErrors-1)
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
