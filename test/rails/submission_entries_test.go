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
