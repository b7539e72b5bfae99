// Package rejection records the HTTP requests that payhub has rejected, without their bodies.
//
// [Recorder.Watch] wraps a listener's handler. Each layer below it adds what it knows to the request's [Note], and [Recorder.Run] stores
// the result in the background, so that no request waits for a database.
package rejection

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"
	"unicode"

	"github.com/payhub/payhub/internal/platform/httpguard"
)

// Rejection is one rejected request.
type Rejection struct {
	RequestID string `json:"requestId"`
	// At is in ms since the epoch.
	At int64 `json:"at"`
	// Tenant and Caller are set only once they are verified, because each pair has a bound of its own.
	Tenant string `json:"tenantId,omitempty"`
	Caller string `json:"caller"`
	// Route is a pattern, because a path may have a secret or name a party.
	Route  string `json:"route"`
	Status int    `json:"status"`
	Code   string `json:"code"`
	// Field lists the invalid fields. It may have personal data, because the caller chooses the name of an unknown one.
	Field string `json:"field,omitempty"`
	// Cause is set only for a rail's message, and may have personal data. Such a message is recorded even if it was acknowledged.
	Cause string `json:"cause,omitempty"`
	// Subject is what a rail's message is about: a payment's id, or a [PartySubject].
	Subject string `json:"-"`
	// Omitted counts the caller's further rejections in the same second that were not recorded.
	Omitted int `json:"omitted,omitempty"`
}

// RailPrefix begins the name of a caller that is a rail.
const RailPrefix = "rail:"

// FromRail names a tenant's rail as the caller.
func (r *Rejection) FromRail(tenant, rail string) { r.Tenant, r.Caller = tenant, RailPrefix+rail }

// PartySubject returns the subject of a message that names a party and no payment.
func PartySubject(idType, id string) string { return "party " + idType + " " + id }

type noteKey struct{}

// Note returns what is recorded if a request is rejected. Only the request's own goroutine may change it. It is never nil.
func Note(ctx context.Context) *Rejection {
	if note, isWatched := ctx.Value(noteKey{}).(*Rejection); isWatched {
		return note
	}
	return &Rejection{}
}

// Watch records the rejections of a handler. routeOf returns "" for a request that is not to be recorded. A nil Recorder records nothing.
func (c *Recorder) Watch(routeOf func(*http.Request) string, next http.Handler) http.Handler {
	if c == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		note, response := &Rejection{}, &httpguard.StatusWriter{ResponseWriter: w, Status: http.StatusOK}
		next.ServeHTTP(response, r.WithContext(context.WithValue(r.Context(), noteKey{}, note)))
		if response.Status < http.StatusBadRequest && note.Cause == "" {
			return
		}
		if note.Route = cmp.Or(note.Route, routeOf(r)); note.Route != "" {
			note.RequestID, note.Status = httpguard.RequestID(r.Context()), response.Status
			c.add(note.completed())
		}
	})
}

// completed fills in the defaults, and bounds the texts that a caller can influence.
func (r Rejection) completed() Rejection {
	r.Caller = cmp.Or(r.Caller, "anonymous")
	r.Code = cmp.Or(r.Code, strings.ReplaceAll(strings.ToLower(http.StatusText(r.Status)), " ", "_"))
	for _, text := range []*string{&r.Caller, &r.Route, &r.Field, &r.Cause, &r.Subject} {
		*text = strings.Map(printable, fmt.Sprintf("%.250s", *text))
	}
	return r
}

// printable replaces what would break a terminal or a database.
func printable(c rune) rune {
	if unicode.IsPrint(c) {
		return c
	}
	return '?'
}
