package amskit

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/payhub/payhub/internal/platform/faultproxy"
)

const stallName = "the adapter's own timeout is not a rejection"

var errNoStall = unproven{"the kit has withheld no response, because that takes up to --timeout", "pass --stall"}

// stalled lets the core post a credit, and withholds its response until the adapter or the kit gives up. credit reports whether the
// adapter has denied the posting.
func (t Target) stalled(amount faultproxy.Amount, credit func() (isDenied bool)) error {
	pattern, err := t.learn(amount, func() { credit() })
	switch {
	case err != nil:
		return err
	case !t.Stall:
		return errNoStall
	}
	hold := t.Provider.Hold(func(e faultproxy.Exchange) bool { return pattern.IsOrder(e, amount) })
	isDenied := credit()
	hold.Release()
	exchanges := hold.Exchanges()
	switch {
	case len(exchanges) == 0:
		return errBypassed
	case isDenied && pattern.Accepted(exchanges, amount):
		err = errors.New("the core has accepted the credit, and the adapter denies that")
	default:
		err = pattern.CheckOnce(exchanges, amount)
	}
	return faultproxy.After(exchanges, err)
}

func stalledCredit(s *subject) error {
	count := 0
	return s.stalled(faultproxy.Amount{Minor: 3700, Places: 2}, func() bool {
		count++
		status := s.credit(fmt.Sprint("t", count), "37.00").status
		return status == http.StatusUnprocessableEntity || status == http.StatusTooManyRequests
	})
}
