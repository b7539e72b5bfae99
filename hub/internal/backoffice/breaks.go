package backoffice

import (
	"context"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/ops"
)

// breakAPI lists, annotates and resolves the breaks that reconciliations have found.
type breakAPI struct {
	store      *ops.Store
	exceptions Desk
	now        func() time.Time
	perform    performFunc
	inbox      *inboxAPI
}

// listBreakCases serves GET /api/v1/breaks.
func (a *breakAPI) listBreakCases(r *request) (any, error) {
	q, err := r.parameters("tenant", "date", "state", "kind", "source", "place", "transactionId", "owner", "unassigned", "age")
	if err != nil {
		return nil, err
	}
	f := ops.BreakFilter{
		Tenant: q.Get("tenant"), Date: q.Get("date"), State: q.Get("state"), Kind: q.Get("kind"), Source: q.Get("source"),
		Place: q.Get("place"), TransactionID: q.Get("transactionId"), Owner: q.Get("owner"),
	}
	if f.Unassigned, err = q.flag("unassigned"); err != nil {
		return nil, err
	}
	if text := q.Get("age"); text != "" {
		age, err := time.ParseDuration(text)
		if err != nil || age < 0 {
			return nil, wrong("age is %q: must be a duration such as 24h", short(text))
		}
		f.OpenedBefore = a.now().Add(-age).UnixMilli()
	}
	return ops.NewBreakCases(a.store).List(r.Context(), f, q.page)
}

// showBreakCase serves GET /api/v1/breaks/{id}.
func (a *breakAPI) showBreakCase(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	id, err := r.text("id")
	if err != nil {
		return nil, err
	}
	return ops.NewBreakCases(a.store).Get(r.Context(), id)
}

// maxBreaks bounds the breaks of one action.
const maxBreaks = 200

// breakSelection is the body of an action on breaks.
type breakSelection struct {
	why
	IDs []string `json:"ids"`
}

// selected returns the breaks of an action. It fails unless the caller can see all of them.
func (a *breakAPI) selected(ctx context.Context, s breakSelection) ([]ops.BreakCase, error) {
	ids := slices.Compact(slices.Sorted(slices.Values(s.IDs)))
	if len(ids) == 0 || len(ids) > maxBreaks {
		return nil, wrong("ids must name 1 to %d breaks", maxBreaks)
	}
	cases, err := ops.NewBreakCases(a.store).Find(ctx, ids)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		if !slices.ContainsFunc(cases, func(c ops.BreakCase) bool { return c.ID == id }) {
			return nil, refuse(http.StatusNotFound, "see GET /api/v1/breaks", "break %q was not found", short(id))
		}
	}
	return cases, nil
}

func (a *breakAPI) annotate(r *request, s breakSelection, p plan) (any, error) {
	cases, err := a.selected(r.Context(), s)
	if err != nil {
		return nil, err
	}
	for _, c := range cases {
		p.targets = append(p.targets, contract.ActionTarget{Tenant: c.Tenant, Break: c.ID})
	}
	p.reason = s.Reason
	return a.perform(r, p)
}

// noteBreaks serves POST /api/v1/breaks/note.
func (a *breakAPI) noteBreaks(r *request) (any, error) {
	var body breakSelection
	if err := r.read(&body); err != nil {
		return nil, err
	}
	return a.annotate(r, body, plan{kind: contract.ActionNoteBreak, effect: "the text is added to the break as a note"})
}

// assignBreaks serves POST /api/v1/breaks/assign.
func (a *breakAPI) assignBreaks(r *request) (any, error) {
	var body struct {
		breakSelection
		Assignee string `json:"assignee"`
	}
	if err := r.read(&body); err != nil {
		return nil, err
	}
	assignee := strings.TrimSpace(body.Assignee)
	if !printable(assignee, 128) {
		return nil, wrong("assignee must be printable text of at most 128 bytes")
	}
	effect := "the break is assigned to " + assignee
	if assignee == "" {
		effect = "the break has no owner any more"
	}
	p := plan{kind: contract.ActionAssignBreak, effect: effect, details: contract.ActionDetails{Assignee: assignee}}
	return a.annotate(r, body.breakSelection, p)
}

var breakEffects = map[contract.InboxAction]string{
	contract.InboxCompensate: settleEffects[contract.InboxCompensate],
	contract.InboxRefund:     "the payee's credit is reversed",
	contract.InboxDismiss:    "no money moves: the break is closed, although the records may still disagree",
}

// resolveBreaks serves POST /api/v1/breaks/dismiss, …/compensate and …/refund. An action that moves money always needs an approval.
func (a *breakAPI) resolveBreaks(r *request) (any, error) {
	what := contract.InboxAction(path.Base(r.Pattern))
	var body breakSelection
	if err := r.read(&body); err != nil {
		return nil, err
	}
	cases, err := a.selected(r.Context(), body)
	if err != nil {
		return nil, err
	}
	movesMoney := what != contract.InboxDismiss
	p := plan{kind: contract.ActionSettle, reason: body.Reason, effect: breakEffects[what], approval: movesMoney}
	p.details.Settle = what
	for _, c := range cases {
		if !slices.Contains(c.Actions, what) {
			return nil, refuse(http.StatusConflict, "see its actions in GET /api/v1/breaks/{id}",
				"%s does not fit break %s, which is %s and of the kind %s: the actions that fit are %s",
				what, c.ID, c.State, c.Break.Kind, fittingActions(c))
		}
		target := contract.ActionTarget{Break: c.ID, Message: c.Break.InboxKey, Instance: c.Break.InstanceKey}
		if !movesMoney { // money moves for the tenant whose flow ran the payment, which its entry in the exception queue names
			target.Tenant = c.Tenant
		}
		p.targets = append(p.targets, target)
	}
	return a.perform(r, p)
}

// fittingActions lists the actions that a break accepts. Any break can be assigned and noted.
func fittingActions(c ops.BreakCase) string {
	var names []string
	for _, action := range c.Actions {
		names = append(names, string(action))
	}
	return strings.Join(append(names, "assign", "note"), ", ")
}

// dismissBreak closes a break, and its entry in the exception queue if that is still there. The store closes it when it gets the result.
func (a *breakAPI) dismissBreak(ctx context.Context, action contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	if t.Message != "" && a.exceptions != nil {
		item, err := a.inbox.settle(ctx, action, t)
		if err != nil || !item.Done && !item.Gone {
			return item, err
		}
	}
	return succeeded("the break is closed"), nil
}
