package ops

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/payhub/payhub/internal/platform/rejection"
)

const (
	rejectionRetention = 7 * 24 * time.Hour
	// maxRejectionsOfCaller is how many of each caller's latest rejections are kept.
	maxRejectionsOfCaller = 1000

	rejectionColumns = "request_id, at, tenant, caller, route, status, code, field, cause, subject, omitted"
)

var rejectionList = listing[rejection.Rejection]{
	columns: rejectionColumns, table: "rejections", key: "id", sorts: map[string]order{"at": {column: "at"}}, first: "at",
	scan: func(r row, x *rejection.Rejection) error {
		return r.Scan(&x.RequestID, &x.At, &x.Tenant, &x.Caller, &x.Route, &x.Status, &x.Code, &x.Field, &x.Cause, &x.Subject, &x.Omitted)
	},
}

// SaveRejections stores rejections, and deletes the oldest of each caller that has too many.
func (s *Store) SaveRejections(ctx context.Context, all []rejection.Rejection) error {
	const (
		insert = "INSERT INTO rejections (" + rejectionColumns + ") VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)"
		trim   = `DELETE FROM rejections WHERE id IN (SELECT id FROM rejections WHERE caller = ? AND tenant = ? AND id <=
			(SELECT id FROM rejections WHERE caller = ? AND tenant = ? ORDER BY id DESC LIMIT 1 OFFSET ?)`
	)
	return s.updateAside(ctx, func(t *transaction) {
		callers := map[[2]string]bool{}
		for _, r := range all {
			t.exec(insert, r.RequestID, r.At, r.Tenant, r.Caller, r.Route, r.Status, r.Code, r.Field, r.Cause, r.Subject, r.Omitted)
			callers[[2]string{r.Caller, r.Tenant}] = true
		}
		for c := range callers {
			t.exec(trim+s.skipLocked()+")", c[0], c[1], c[0], c[1], maxRejectionsOfCaller)
		}
	})
}

// forgetRejections also obeys a shorter retention of the store, because a rejection may name a party.
func (s *Store) forgetRejections(ctx context.Context, now time.Time) error {
	before := now.Add(-min(rejectionRetention, cmp.Or(s.options.retention, rejectionRetention))).UnixMilli()
	return s.updateAside(ctx, func(t *transaction) {
		t.exec("DELETE FROM rejections WHERE id IN (SELECT id FROM rejections WHERE at < ?"+s.skipLocked()+")", before)
	})
}

// RejectionFilter selects rejections. An empty field selects all.
type RejectionFilter struct{ RequestID, Caller string }

// Rejections lists rejected requests, newest first.
func (s *Store) Rejections(ctx context.Context, f RejectionFilter, p Page) (List[rejection.Rejection], error) {
	var c condition
	c.equal("request_id", f.RequestID)
	c.equal("caller", f.Caller)
	return list(ctx, s, rejectionList, c, p)
}

// RejectionsAbout returns the latest rejected messages of rails about a payment. A response to a lookup names only the party, so it
// counts for each payment to that party that was running at the time.
func (s *Store) RejectionsAbout(ctx context.Context, t Transfer) ([]rejection.Rejection, error) {
	party := rejection.PartySubject(t.Details.Payee.Type, t.Details.Payee.ID)
	var c condition
	c.where("subject <> '' AND subject IN (?, ?)", t.TransactionID, party)
	c.where("(subject <> ? OR at BETWEEN ? AND ?)", party, t.StartedAt, cmp.Or(t.EndedAt, math.MaxInt64))
	c.among("tenant", []string{t.Tenant, t.PayeeTenant})
	found, err := list(ctx, s, rejectionList, c, Page{})
	slices.Reverse(found.Items)
	return found.Items, err
}

// searchRejections looks for a request's id, a caller, or the name of an API key.
func (s *Store) searchRejections(ctx context.Context, text string, found *Found) error {
	var c condition
	c.where("(request_id = ? OR caller IN (?, ?))", text, text, "key:"+text)
	rejections, err := list(ctx, s, rejectionList, c, Page{Limit: mostFound})
	found.Rejections = rejections.Items
	return err
}
