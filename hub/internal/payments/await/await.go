// Package await serves the header Prefer: wait, by which a caller waits until its payment is final or needs it.
package await

import (
	"context"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
)

// longest leaves a request time for its response.
const longest = 8 * time.Second

// Preferred returns the wait of RFC 7240 section 4.3; 0 if there is none. A malformed preference is ignored, as section 2 requires.
func Preferred(h http.Header) time.Duration {
	for _, preferences := range h.Values("Prefer") {
		for p := range strings.SplitSeq(preferences, ",") {
			name, value, _ := strings.Cut(p, "=")
			if !strings.EqualFold(strings.TrimSpace(name), "wait") {
				continue
			}
			seconds, err := strconv.ParseUint(strings.Trim(strings.TrimSpace(value), `"`), 10, 16)
			if err != nil {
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
}

// The bounds of the time between two reads of a payment that may stop for its caller.
const (
	FirstPause = 20 * time.Millisecond
	LastPause  = 250 * time.Millisecond
)

// Instance reads an instance once it has ended or its payment needs the caller, and otherwise after a wait.
func Instance(ctx context.Context, engine Engine, key sdk.OnceKey, wait time.Duration) (sdk.InstanceView, error) {
	for pause := FirstPause; ; {
		pause = min(pause, wait)
		view, err := engine.Await(ctx, key, pause)
		wait -= pause
		if err != nil || view.Ended || wait <= 0 {
			return view, err
		}
		switch p := journal.WithLegs(view); {
		case p == nil, p.Terms.ConfirmMillis == 0 && p.Terms.PayerRail == "":
			pause = wait
		case public.Of(p, public.Auditor()).NextAction != nil:
			return view, nil
		default:
			pause = min(2*pause, LastPause)
		}
	}
}
