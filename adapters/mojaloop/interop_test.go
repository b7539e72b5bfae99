package mojaloop

import (
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

func TestSettledCountsAsCommitted(t *testing.T) {
	b := newBench(t, nil)
	w := b.ask("PUT", "/transfers/"+anID, `{"transferState":"SETTLED","fulfilment":"`+strings.Repeat("A", 43)+`"}`, nil)
	if w.Code != http.StatusOK || len(b.log.received) != 1 || !strings.Contains(string(b.log.received[0].Variables), `"state":"COMMITTED"`) {
		t.Errorf("%d %s, received %v", w.Code, w.Body, b.log.received)
	}
}

// withTransfer is an engine in which every transfer id leads to one incoming transfer.
type withTransfer struct {
	Engine
	variables string
}

func (e withTransfer) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	if key.API == contract.APISchemeQueries {
		return sdk.InstanceView{}, sdk.ErrNotFound
	}
	return sdk.InstanceView{Variables: []byte(e.variables)}, nil
}

func TestAConfirmationThatAgreesOpensNoException(t *testing.T) {
	fulfilment := strings.Repeat("A", 43)
	condition, err := ilp.Condition(fulfilment)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		state, credit, condition string
		inInbox                  int
	}{{"COMMITTED", "done", condition, 0}, {"ABORTED", "done", condition, 1}, {"COMMITTED", "unknown", condition, 1}, {"COMMITTED", "done", "other", 1}} {
		b := newBench(t, nil)
		variables := `{"transferState":"COMMITTED","credit":{"outcome":"` + c.credit + `"},"body":{"condition":"` + c.condition + `"}}`
		b.engine = withTransfer{b.engine, variables}
		w := b.ask("PUT", "/transfers/"+anID, `{"transferState":"`+c.state+`","fulfilment":"`+fulfilment+`"}`, func(h http.Header) { h.Set(fspiop.HeaderSource, "Hub") })
		if w.Code != http.StatusOK || len(b.log.received) != c.inInbox {
			t.Errorf("%+v: %d, %d messages in the inbox", c, w.Code, len(b.log.received))
		}
	}
}

func TestULIDsAreAcceptedInEveryVersion(t *testing.T) {
	const ulid = "01M7ZWV0ZJ778XXHQT9FCVFVJG"
	b := newBench(t, nil)
	for _, c := range [][3]string{{"POST", "/quotes", quoteBody(ulid, "1")}, {"GET", "/quotes/" + ulid, ""}} {
		if w := b.ask(c[0], c[1], c[2], nil); w.Code != http.StatusAccepted {
			t.Errorf("%s %s: %d %s", c[0], c[1], w.Code, w.Body)
		}
	}
}

func TestDotSegmentsAreNotPartyIdentifiers(t *testing.T) {
	for _, path := range []string{"/parties/ALIAS/%2E%2E", "/parties/ALIAS/a/%2E"} {
		if w := newBench(t, nil).ask("GET", path, "", nil); w.Code != http.StatusBadRequest {
			t.Errorf("%s: %d %s", path, w.Code, w.Body)
		}
	}
}

// oneKey is the public key of every participant.
type oneKey struct{ crypto.PublicKey }

func (k oneKey) Keys(string) []crypto.PublicKey { return []crypto.PublicKey{k.PublicKey} }

func TestSignaturesOfMojaloopsOwnServices(t *testing.T) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	const (
		party   = `{"party":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"2"}}}`
		list    = `{"partyList":[{"partyId":{"partyIdType":"MSISDN","partyIdentifier":"2"}}]}`
		failure = `{"errorInformation":{"errorCode":"3204","errorDescription":"no"}}`
	)
	for _, c := range []struct {
		path, body, source, signedURI string
		unsignedParties               bool
		status                        int
	}{
		{"/parties/MSISDN/2", party, "greenbank", "", false, 400},
		{"/parties/MSISDN/2", party, "greenbank", "", true, 200},
		{"/parties/MSISDN/2", party, "greenbank", "/parties/MSISDN/3", true, 400},
		{"/transfers/" + anID, `{"transferState":"ABORTED"}`, "greenbank", "", true, 400},
		{"/participants/" + anID, list, "Hub", "/participants", false, 200},
		{"/participants/MSISDN/2/error", failure, "Hub", "/participants/MSISDN/2", false, 200},
		{"/participants/MSISDN/2/error", failure, "Hub", "/participants/MSISDN/2/error", false, 200},
		{"/participants/MSISDN/2/error", failure, "Hub", "/participants/MSISDN/3", false, 400},
		{"/parties/MSISDN/2/error", failure, "greenbank", "/parties/MSISDN/2", false, 400},
	} {
		b := newBench(t, func(o *Options) { o.VerifyKeys, o.UnsignedParties = oneKey{key.Public()}, c.unsignedParties })
		w := b.ask("PUT", c.path, c.body, func(h http.Header) {
			h.Set(fspiop.HeaderSource, c.source)
			if c.signedURI != "" {
				if err := jws.Sign(key, "PUT", c.signedURI, h, []byte(c.body)); err != nil {
					t.Fatal(err)
				}
			}
		})
		if w.Code != c.status {
			t.Errorf("%s signed as %q: %d %s, want %d", c.path, c.signedURI, w.Code, w.Body, c.status)
		}
	}
}
