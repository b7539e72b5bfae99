// Package await serves the header Prefer: wait, by which a caller waits until its payment is final or needs it.
package await

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
)

// longest leaves a request time for its response.
const longest = 8 * time.Second

// Preferred returns the wait of RFC 7240 section 4.3; 0 if there is none. A malformed preference is ignored, as section 2 requires.
func Preferred(h http.Header) time.Duration {
	for _, preferences := range h.Values("Prefer") {
		for p := range strings.SplitSeq(preferences, ",") {
			p, _, _ = strings.Cut(p, ";") // no parameter of wait is defined
			name, value, _ := strings.Cut(p, "=")
			if !strings.EqualFold(strings.TrimSpace(name), "wait") {
				continue
			}
			seconds, err := strconv.ParseUint(strings.Trim(strings.TrimSpace(value), `"`), 10, 16)
			if err != nil && !errors.Is(err, strconv.ErrRange) { // a number that is too large gives the largest
				return 0
			}
			return min(time.Duration(seconds)*time.Second, longest)
		}
	}
	return 0
}

// Engine reads instances; *sdk.Client is one.
type Engine interface {
	Await(ctx context.Context, key sdk.OnceKey, atMost time.Duration) (sdk.InstanceView, error)
	AwaitJournal(ctx context.Context, key sdk.OnceKey, length int, atMost time.Duration) (sdk.InstanceView, error)
}

// firstWait lets a quick payment end, so that it costs one read.
const firstWait = 50 * time.Millisecond

// Instance reads an instance once it has ended or its payment needs the caller, and otherwise after a wait.
func Instance(ctx context.Context, engine Engine, key sdk.OnceKey, wait time.Duration) (sdk.InstanceView, error) {
	deadline := time.Now().Add(wait)
	view, err := engine.Await(ctx, key, min(firstWait, wait))
	for err == nil && !view.Ended && time.Until(deadline) >= time.Millisecond {
		opened := journal.Read(sdk.InstanceView{Journal: view.Journal[:min(1, len(view.Journal))]}) // The first entry has the terms.
		if !MayNeedCaller(opened.Terms) {
			return engine.Await(ctx, key, time.Until(deadline))
		}
		if public.Of(journal.Read(view), public.Auditor()).NextAction != nil {
			break
		}
		view, err = engine.AwaitJournal(ctx, key, len(view.Journal), time.Until(deadline))
	}
	return view, err
}

// MayNeedCaller reports whether a payment can get a next action. The entries of any other are not worth a read each.
func MayNeedCaller(t payment.Terms) bool { return t.ConfirmMillis > 0 || t.PayerRail != "" }
