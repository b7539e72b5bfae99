//go:build slow

package live

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// The published flows know nothing of versions, repeats and ids that are used again: the scheme is answered as its API says all the same.
func TestThePayeeKeepsToTheProtocol(t *testing.T) {
	hubtest.Run(t, "answers are in the version that was asked for", func(t *testing.T) {
		p := newPayee(t)
		deploy(t, p.Process, "PayeePartyLookup-DFSPID.bpmn")
		p.version = "1.0"
		for phone, answer := range map[string]string{ann: "partyIdInfo", "27000000000": "errorInformation"} {
			p.say(http.MethodGet, "pinkbank", "parties", "/MSISDN/"+phone, "")
			p.hears("/parties/MSISDN/"+phone, answer)
		}
		refused := uuid.NewString()
		p.askQuote(refused, "27000000000")
		p.hears("/quotes/"+refused, "errorInformation")
		terms := p.quote(ann)
		p.transfer(terms, -time.Second, `"3303"`)
		p.transfer(terms, time.Minute, "COMMITTED")
		for path, media := range p.media.Range {
			if text := fmt.Sprint(media); text != "" && !strings.HasSuffix(text, "version=1.0") {
				t.Errorf("%s is answered as %s", path, media)
			}
		}
	})
	hubtest.Run(t, "a quote that is asked for again is answered again", func(t *testing.T) {
		p := newPayee(t)
		for phone, answer := range map[string]string{ann: "ilpPacket", "27000000000": "errorInformation"} {
			id := uuid.NewString()
			p.askQuote(id, phone)
			first := p.hears("/quotes/"+id, answer)
			for _, ask := range []func(){func() { p.askQuote(id, phone) }, func() { p.say(http.MethodGet, "pinkbank", "quotes", "/"+id, "") }} {
				p.callbacks.Delete("/quotes/" + id)
				testkit.Contains(p.t, first, func() string { // the first answer may be faster than the log
					ask()
					got, _ := p.callbacks.Load("/quotes/" + id)
					return fmt.Sprint(got)
				})
			}
		}
	})
	hubtest.Run(t, "another transfer with the same id is refused", func(t *testing.T) {
		p := newPayee(t)
		terms, expires := p.quote(ann), time.Now().Add(time.Minute)
		id := p.transferAs(uuid.NewString(), terms, expires, "COMMITTED")
		p.transferAs(id, terms, expires, "COMMITTED")
		p.transferAs(id, p.quote(bob), expires, `"3106"`)
		p.owns("Ann 10.00, Bob 0.00")
	})
}
