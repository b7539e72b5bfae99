package mojaloop

import (
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/iso20022"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/schemeid"
)

func ecKey(t *testing.T) (crypto.Signer, []byte) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	return key, pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der})
}

func TestTheSigningKeyRotates(t *testing.T) {
	path, now := filepath.Join(t.TempDir(), "sign.key"), noon
	write := func(text []byte) {
		if err := os.WriteFile(path, text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	first, firstText := ecKey(t)
	second, secondText := ecKey(t)
	write(firstText)
	file, err := jws.OpenKeyFile(path, time.Second, func() time.Time { return now }, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	h := newHub(t)
	p := newParticipant(t, h, func(o *Options) { o.Signing = file.Signing })
	for i, step := range []struct {
		text []byte
		want crypto.Signer
	}{{firstText, first}, {secondText[:60], first}, {secondText, second}} {
		write(step.text)
		now = now.Add(time.Second)
		if err := p.SayError(t.Context(), fspiop.Quotes, "/"+anID, "greenbank", "", fspiop.CodeValidation); err != nil {
			t.Fatal(err)
		}
		request := strings.SplitN(h.sent()[i], " ", 3)
		if err := jws.Verify(jws.Static{"bluebank": {step.want.Public()}}, request[0], request[1], h.header, []byte(request[2])); err != nil {
			t.Errorf("step %d: %v", i, err)
		}
	}
}

func TestVersionsAreNegotiatedPerResource(t *testing.T) {
	const listed = `[{"key":"1","value":"0"}]`
	for extensions, want := range map[string]string{
		`{"extension":` + listed + `}`: "2.0 1.0 1.0 2.0 2.0 1.0",
		listed:                         "2.0 1.0 1.0 2.0 2.0 1.0",
		`null`:                         "2.0 1.1 1.0 1.0 2.0 2.0 1.1 1.0",
	} {
		var versions []string
		h, now := newHub(t), noon
		h.answer = func(w http.ResponseWriter, r *http.Request) {
			_, version, _ := strings.Cut(r.Header.Get("Content-Type"), "=")
			h.mu.Lock()
			defer h.mu.Unlock()
			versions = append(versions, version)
			if strings.HasPrefix(r.URL.Path, "/transfers") && version != "1.0" {
				w.WriteHeader(http.StatusNotAcceptable)
				fmt.Fprintf(w, `{"errorInformation":{"errorCode":"3001","errorDescription":"no","extensionList":%s}}`, extensions)
			}
		}
		p := newParticipant(t, h, func(o *Options) { o.Version, o.Now = fspiop.V2_0, func() time.Time { return now } })
		query := func() error { return p.SayTransferQuery(t.Context(), anID, "greenbank") }
		err := errors.Join(query(), query(), p.SayPartyRequest(t.Context(), contract.Party{Type: "MSISDN", ID: "1"}))
		now = now.Add(rejectionTTL)
		err = errors.Join(err, query())
		if got := strings.Join(versions, " "); err != nil || got != want {
			t.Errorf("%s: sent %s (%v), want %s", extensions, got, err, want)
		}
		reserved := fspiop.TransfersPut{TransferState: fspiop.StateReserved}
		what, err := p.send(t.Context(), message{
			method: http.MethodPut, resource: fspiop.Transfers, path: "/" + anID, version: fspiop.V1_1, body: reserved,
		})
		if what != refused || !errors.As(err, new(errRefused)) {
			t.Errorf("a reservation that only 1.0 would accept: %v, %v", what, err)
		}
	}
}

func TestPing(t *testing.T) {
	key, _ := ecKey(t)
	other, _ := ecKey(t)
	body := `{"requestId":"` + anID + `"}`
	for _, c := range []struct {
		source   string
		key      crypto.Signer
		status   int
		callback string
	}{
		{"Hub", key, 202, "PUT /ping/" + anID + " " + body},
		{"Hub", other, 202, "PUT /ping/" + anID + `/error {"errorInformation":{"errorCode":"3105"`},
		{"greenbank", other, 400, ""},
	} {
		b := newBench(t, func(o *Options) { o.VerifyKeys, o.SignKey = jws.Static{"Hub": {key.Public()}}, key })
		response := b.ask(http.MethodPost, "/ping", body, func(h http.Header) {
			h.Set(fspiop.HeaderSource, c.source)
			if err := jws.Sign(c.key, http.MethodPost, "/ping", h, []byte(body)); err != nil {
				t.Fatal(err)
			}
		})
		sent := strings.Join(b.hub.sent(), "\n")
		if response.Code != c.status || !strings.HasPrefix(sent, c.callback) || (sent == "") != (c.callback == "") {
			t.Errorf("%s: %d and %q, want %d and %q", c.source, response.Code, sent, c.status, c.callback)
		}
	}
}

func inISO20022(o *Options) { o.ISO20022 = true }

func isoHeaders(source string) func(http.Header) {
	return func(h http.Header) {
		iso20022.EncodeHeaders(h)
		h.Set(fspiop.HeaderSource, source)
	}
}

func TestAnISOResendHasTheSameBytesOnEveryNode(t *testing.T) {
	quote, _ := fspiop.DecodeQuotesPost(fspiop.V2_0, []byte(quoteBody(anID, "10")))
	var sent [2][]string
	for i := range sent {
		h := newHub(t)
		p := newParticipant(t, h, func(o *Options) {
			o.ISO20022, o.Now = true, func() time.Time { return noon.AddDate(0, 0, i) }
		})
		said, err := p.SayQuote(t.Context(), quote, contract.Amount{}, noon, "greenbank", "")
		if err != nil {
			t.Fatal(err)
		}
		transfer := fspiop.TransfersPost{
			TransferID: otherID, PayerFSP: "greenbank", PayeeFSP: "bluebank", Amount: quote.Amount,
			ILPPacket: said.Terms.ILPPacket, Condition: said.Terms.Condition, Expiration: said.Terms.Expiration,
		}
		if err := errors.Join(
			p.SayQuoteRequest(t.Context(), quote, "greenbank"),
			p.SayTransferRequest(t.Context(), transfer),
			p.SayTransfer(t.Context(), transfer, noon, ""),
			p.SayError(t.Context(), fspiop.Transfers, "/"+otherID, "greenbank", "", fspiop.CodeValidation),
		); err != nil {
			t.Fatal(err)
		}
		sent[i] = h.sent()
	}
	if !slices.Equal(sent[0], sent[1]) || !strings.HasPrefix(sent[0][0], "PUT /quotes/"+schemeid.ToULID(anID)+` {"CdtTrfTxInf"`) {
		t.Errorf("the nodes sent\n%s\nand\n%s", sent[0], sent[1])
	}
}

func TestISODuplicatesAreComparedWithoutTheirStamps(t *testing.T) {
	const id = "01AN4Z07BY79KA1307SR9X4MV3"
	b := newBench(t, inISO20022)
	post := func(created time.Time, debtor string) {
		t.Helper()
		envelope := iso20022.Envelope{Method: http.MethodPost, Resource: fspiop.Quotes, Created: created}
		body, _, err := iso20022.Encode(envelope, []byte(quoteBody(id, "10")))
		if err != nil {
			t.Fatal(err)
		}
		text := strings.Replace(string(body), `"Dbtr":{`, `"Dbtr":{"CtryOfRes":"`+debtor+`",`, 1)
		if response := b.ask(http.MethodPost, "/quotes", text, isoHeaders("greenbank")); response.Code != http.StatusAccepted {
			t.Fatalf("%d %s", response.Code, response.Body)
		}
	}
	post(noon, "KE")
	post(noon.Add(time.Second), "KE")
	if len(b.log.created) != 1 || len(b.hub.sent()) != 0 || !strings.Contains(b.log.created[0], `"CtryOfRes":"KE"`) {
		t.Fatalf("a duplicate started %s and sent %s", b.log.created, b.hub.sent())
	}
	post(noon, "TZ")
	if sent := b.hub.sent(); len(sent) != 1 || !strings.Contains(sent[0], id+"/error") || !strings.Contains(sent[0], `"Prtry":"3106"`) {
		t.Errorf("a modified request led to %s", sent)
	}
}

func TestOnlyTheSwitchMaySendFSPIOPInAnISOScheme(t *testing.T) {
	const aborted = `{"transferState":"ABORTED","completedTimestamp":"2026-11-22T12:00:00.000Z"}`
	b, path := newBench(t, inISO20022), "/transfers/"+schemeid.ToULID(anID)
	if response := b.ask(http.MethodPut, path, aborted, isoHeaders("greenbank")); response.Code != http.StatusBadRequest {
		t.Errorf("a DFSP got %d", response.Code)
	}
	response := b.ask(http.MethodPatch, path, aborted, isoHeaders("Hub"))
	if response.Code != http.StatusOK || b.log.received[0].Key != contract.SchemeKey("bluebank", anID) {
		t.Errorf("the switch got %d, and the inbox %+v", response.Code, b.log.received)
	}
}

func TestTheFirstMessageWithARotatedKeyIsAccepted(t *testing.T) {
	old, _ := ecKey(t)
	rotated, _ := ecKey(t)
	keys, outage := jws.Static{"greenbank": {old.Public()}}, errors.New("unreachable")
	b := newBench(t, func(o *Options) {
		o.VerifyKeys = keys
		o.RefreshKeys = func(context.Context) error {
			if outage == nil {
				keys["greenbank"] = []crypto.PublicKey{rotated.Public()}
			}
			return outage
		}
	})
	post := func(key crypto.Signer) int {
		body := quoteBody(anID, "10")
		return b.ask(http.MethodPost, "/quotes", body, func(h http.Header) {
			if err := jws.Sign(key, http.MethodPost, "/quotes", h, []byte(body)); err != nil {
				t.Fatal(err)
			}
		}).Code
	}
	statuses := []int{post(rotated)}
	outage = nil
	statuses = append(statuses, post(rotated), post(old))
	if want := []int{503, 202, 400}; !slices.Equal(statuses, want) {
		t.Errorf("got %v, want %v", statuses, want)
	}
}
