//go:build integration || slow

package mojaloop

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// While payer and payee wait for the scheme's word, another participant says it, rightly signed with its own key. It is refused, and the
// payment ends as the scheme says.
func TestAnotherParticipantDecidesNothing(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) { testAnotherParticipantDecidesNothing(t, newScheme(t, nil, nil)) })
}

func testAnotherParticipantDecidesNothing(t *testing.T, s *scheme) {
	s.fault(t, simhub.Fault{Kind: simhub.Late, Delay: "2s", Method: http.MethodPut, Resource: "transfers", To: dev.PayerBank})
	s.fault(t, simhub.Fault{Kind: simhub.Late, Delay: "2s", Method: http.MethodPatch, Resource: "transfers", To: dev.PayeeBank})
	id := s.Begin("stranger", dev.TransferBody("10.50", "USD"))
	for {
		if transfer, _ := s.hub.Transfer(id); transfer.State == fspiop.StateCommitted {
			break
		}
		sleep()
	}
	for _, forged := range []struct{ method, to, path, body string }{
		{http.MethodPut, dev.PayerBank, "/transfers/" + id, `{"transferState":"ABORTED"}`},
		{http.MethodPut, dev.PayerBank, "/transfers/" + id + "/error", `{"errorInformation":{"errorCode":"5103","errorDescription":"no"}}`},
		{http.MethodPatch, dev.PayeeBank, "/transfers/" + id, `{"completedTimestamp":"2026-12-20T04:00:00.000Z","transferState":"ABORTED"}`},
		{http.MethodPut, dev.PayeeBank, "/transfers/" + id, `{"transferState":"ABORTED"}`},
	} {
		if status, answer := s.say(t, "pinkbank", forged.to, forged.method, forged.path, forged.body); status != http.StatusBadRequest || !strings.Contains(answer, `"3100"`) {
			t.Errorf("%s %s to %s is answered %d %s", forged.method, forged.path, forged.to, status, answer)
		}
	}
	if end, states := s.AwaitEnd(id); end.TransferState != "COMMITTED" {
		t.Errorf("went %v and ended %+v", states, end)
	}
	awaitMoney(t, s, paid)
	s.CheckBooks()
}

// say sends a callback as a participant that signs with the hub's key.
func (s *scheme) say(t *testing.T, from, to, method, path, body string) (status int, answer string) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, "http://"+s.address+"/fspiop/"+to+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	fspiop.SetHeaders(r.Header, method, fspiop.Transfers, fspiop.V1_1, from, to, time.Now())
	if err := jws.Sign(s.key, method, path, r.Header, []byte(body)); err != nil {
		t.Fatal(err)
	}
	a, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Body.Close()
	text, err := io.ReadAll(a.Body)
	if err != nil {
		t.Fatal(err)
	}
	return a.StatusCode, string(text)
}
