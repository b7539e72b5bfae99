package mojaloop

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/json"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
	"github.com/payhub/payhub/flows/contract"
)

// recorded is a message that a real Mojaloop switch sent to payhub. Its signature is not kept, only the URI that was signed.
type recorded struct {
	To, Method, Path, SignedURI string
	Headers                     map[string]string
	Body                        json.RawMessage
}

// verifyingBench is a bench that trusts one key for every sender of the recording.
func verifyingBench(t *testing.T, tenant string) (*bench, crypto.Signer) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	trusted := []crypto.PublicKey{key.Public()}
	return newBench(t, func(o *Options) {
		o.Tenant, o.Flows.Bulk, o.Flows.TransactionRequest = tenant, "bulk", "request"
		o.VerifyKeys = jws.Static{"Hub": trusted, "greenbank": trusted, "bluebank": trusted, "sdkbank": trusted}
	}), key
}

func TestTheMessagesOfARealSwitchAreAccepted(t *testing.T) {
	text, err := os.ReadFile("testdata/switch.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	green, greenKey := verifyingBench(t, "greenbank")
	blue, blueKey := verifyingBench(t, "bluebank")
	for line := range strings.Lines(string(text)) {
		var m recorded
		if err := json.Unmarshal([]byte(line), &m); err != nil {
			t.Fatal(err)
		}
		b, key := green, greenKey
		if m.To == "bluebank" {
			b, key = blue, blueKey
		}
		w := b.ask(m.Method, m.Path, string(m.Body), func(h http.Header) {
			clear(h)
			for name, value := range m.Headers {
				h.Set(name, value)
			}
			if m.SignedURI == "" {
				return
			}
			if err := jws.Sign(key, m.Method, m.SignedURI, h, m.Body); err != nil {
				t.Fatal(err)
			}
		})
		if w.Code/100 != 2 {
			t.Errorf("%s %s: %d %s", m.Method, m.Path, w.Code, w.Body)
		}
	}
	// The bulk of transfers came from the switch, and its bulk quote from the payer.
	started := strings.Join(green.log.created, "\n")
	if !strings.Contains(started, `"resource":"bulkTransfers"`) || strings.Contains(started, `"source":"Hub"`) {
		t.Errorf("the bulk of transfers was not started for its payer; the switch got %v", green.hub.sent())
	}
}

func TestAnUnsignedErrorAboutARequestToPayDecidesNothing(t *testing.T) {
	b, _ := verifyingBench(t, "bluebank")
	const body = `{"errorInformation":{"errorCode":"4101","errorDescription":"rejected"}}`
	for _, c := range []struct {
		source, resource string
		status           int
	}{
		{"Hub", "transactionRequests", http.StatusOK},
		{"greenbank", "transactionRequests", http.StatusBadRequest},
		{"Hub", "transfers", http.StatusBadRequest},
	} {
		w := b.ask(http.MethodPut, "/"+c.resource+"/"+anID+"/error", body, func(h http.Header) { h.Set(fspiop.HeaderSource, c.source) })
		if w.Code != c.status || len(b.log.received) > 0 {
			t.Errorf("%+v: %d %s, and the inbox has %v", c, w.Code, w.Body, b.log.received)
		}
	}
}

func TestEachCauseOfARejectionHasItsOwnCode(t *testing.T) {
	counted := 0
	p := newParticipant(t, newHub(t), nil)
	p.DebitCapReached = func() { counted++ }
	for _, c := range []struct {
		resource     fspiop.Resource
		source, code string
		want         contract.Code
	}{
		{fspiop.Transfers, "Hub", "4200", contract.CodeDebitCapReached},
		{fspiop.FXTransfers, "Hub", "4001", contract.CodeDebitCapReached},
		{fspiop.TransactionRequests, "greenbank", "4200", contract.CodeLimitExceeded},
		{fspiop.Transfers, "greenbank", "5200", contract.CodeLimitExceeded},
		{fspiop.Transfers, "greenbank", "5105", contract.CodePayeeRejected},
		{fspiop.Quotes, "Hub", "1001", contract.CodePayeeUnreachable},
		{fspiop.Quotes, "Hub", "3105", contract.CodeInvalidSignature},
	} {
		if got := p.rejectionIn(c.resource, c.source, c.code).Code; got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
	if counted != 2 {
		t.Errorf("the debit cap was counted %d times, want 2", counted)
	}
}

// An error in response would make the switch abort the transfer.
func TestTheSwitchsOwnQueryGetsNoError(t *testing.T) {
	b := newBench(t, nil)
	w := b.ask(http.MethodGet, "/transfers/"+anID, "", func(h http.Header) { h.Set(fspiop.HeaderSource, "Hub") })
	if w.Code != http.StatusAccepted || len(b.hub.sent()) > 0 {
		t.Errorf("%d, and the switch got %v", w.Code, b.hub.sent())
	}
}

// The inbox compares messages that have an ID, and reports a difference as a contradiction.
func TestOnlyTheFinalStateOfABulkIsCompared(t *testing.T) {
	for state, compared := range map[string]bool{"PROCESSING": false, "COMPLETED": true, "REJECTED": true} {
		b := newBench(t, nil)
		b.ask(http.MethodPut, "/bulkTransfers/"+anID, `{"bulkTransferState":"`+state+`"}`, func(h http.Header) {
			h.Set(fspiop.HeaderSource, "Hub")
		})
		if len(b.log.received) != 1 || (b.log.received[0].ID != "") != compared {
			t.Errorf("%s: the inbox has %+v", state, b.log.received)
		}
	}
}
