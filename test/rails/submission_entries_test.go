//go:build integration || slow

package rails

import (
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestAnInvalidEntryOfASubmissionConcernsOnlyItsMember(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		b := startFileBank(t, `"maxSize":3`, "")
		charged, unreadable, unlisted := b.pay(), b.pay(), b.pay()
		b.awaitSubmission("RECEIVED")
		entry := func(payment, fields string) string {
			return fmt.Sprintf(`{"reference":"%s:payout",%s}`, strings.TrimPrefix(payment, "/payments/"), fields)
		}
		entries := entry(charged, `"state":"done","charge":{"amount":"0.875","currency":"USD"}`) + "," + entry(unreadable, `"state":"FAILED"`)
		b.bank.respond(lost, `{"state":"pending","members":[`+entries+`]}`)
		b.expectBooks("green-1 999.00 (held 2.00)")
		b.expectAt("/v1"+unreadable, isInDoubt, "FAILED")
		b.expectAt("/v1"+unlisted, isReserved)

		b.bank.respond(lost, `{"state":"done","members":[`+entries+`,{"state":"rejected"}]}`)
		b.awaitSubmission("IN_DOUBT")
		b.expectAt("/v1"+unlisted, isInDoubt, "entry 3")
		b.expectAt("/v1"+charged, isCommitted)
		b.expectBooks("green-1 999.00 (held 2.00)")
	})
}

func TestTheRefusalOfAPartlyPaidSubmissionIsADoubt(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		b := startFileBank(t, `"maxSize":2`, "")
		paid, open := b.pay(), b.pay()
		b.awaitSubmission("RECEIVED")
		const partly = `{"state":"pending","members":[{"reference":"%s:payout","state":"done"}]}`
		b.bank.respond(lost, fmt.Sprintf(partly, strings.TrimPrefix(paid, "/payments/")))
		b.expectBooks("green-1 999.00 (held 1.00)")
		b.bank.respond(lost, `{"state":"rejected"}`)
		b.expectAt("/v1"+open, isInDoubt, "also reports members as paid")
		b.expectBooks("green-1 999.00 (held 1.00)")
	})
}
