package phee_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/phee"
	pheegsma "github.com/payhub/payhub/internal/phee/gsma"
	"github.com/payhub/payhub/internal/phee/mojaloop"
	"github.com/payhub/payhub/internal/phee/shape"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/testkit/fineracttest"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// post is an inbox and an engine that only take note.
type post struct {
	sync.Mutex
	messages []contract.Inbound
	starts   []sdk.Once
}

func (p *post) Receive(_ context.Context, in contract.Inbound) (contract.Receipt, error) {
	p.Lock()
	defer p.Unlock()
	p.messages = append(p.messages, in)
	return contract.Receipt{}, nil
}

func (p *post) CreateOnce(_ context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	p.Lock()
	defer p.Unlock()
	p.starts = append(p.starts, once)
	return sdk.Instance{}, true, nil
}

// notingScheme notes each request as a message. It rejects every transfer, and then knows none.
type notingScheme struct{ *post }

func (s notingScheme) note(ctx context.Context, request, id string) error {
	_, err := s.Receive(ctx, contract.Inbound{Name: request, Key: id})
	return err
}

func (s notingScheme) RequestParty(ctx context.Context, r mojaloop.PartyRequest) error {
	return s.note(ctx, "GET /parties", r.Party.ID)
}

func (s notingScheme) AnswerParty(ctx context.Context, a mojaloop.PartyAnswer) error {
	return s.note(ctx, "PUT /parties", a.ID.ID)
}

func (s notingScheme) RequestQuote(ctx context.Context, r mojaloop.QuoteRequest) error {
	return s.note(ctx, "POST /quotes", r.TransactionID)
}

func (s notingScheme) AnswerQuote(ctx context.Context, a mojaloop.QuoteAnswer) (contract.SchemeResult, error) {
	var request struct{ QuoteID string }
	return contract.SchemeResult{}, errors.Join(json.Unmarshal(a.Request, &request), s.note(ctx, "PUT /quotes", request.QuoteID))
}

func (notingScheme) PrepareTransfer(context.Context, mojaloop.TransferRequest) error {
	return &mojaloop.Refusal{Information: shape.ErrorOf("3100", "the quote has no packet")}
}

func (s notingScheme) AnswerTransfer(ctx context.Context, a mojaloop.TransferAnswer) error {
	return s.note(ctx, "PUT /transfers", a.Tenant)
}

func (notingScheme) AskTransfer(context.Context, string, string) contract.Result {
	return contract.Result{Outcome: contract.None, Source: shape.SourceScheme}
}

func (s notingScheme) RequestTransaction(ctx context.Context, r mojaloop.TransactionRequest) error {
	return s.note(ctx, "POST /transactionRequests", r.TransactionID)
}

func (s notingScheme) AnswerTransaction(ctx context.Context, a mojaloop.TransactionAnswer) error {
	return s.note(ctx, "PUT /transactionRequests", a.TransactionID)
}

func (s notingScheme) RegisterParty(ctx context.Context, _ string, party contract.Party, _ string) error {
	return s.note(ctx, "POST /participants", party.ID)
}

// wallets is a mobile money provider that has one wallet.
type wallets struct{ pheegsma.Provider }

func (wallets) AccountStatus(_ context.Context, p contract.Party) (gsma.AccountStatus, error) {
	if p.ID != "27713803912" {
		return gsma.AccountStatus{}, &gsma.Error{Category: "identification", Code: "identifierError"}
	}
	return gsma.AccountStatus{Status: gsma.Available}, nil
}

func (wallets) Transfer(_ context.Context, r gsma.TransferRequest) (gsma.Answer, error) {
	if r.Amount.Value == "13.00" {
		return gsma.Answer{}, errors.New("no route")
	}
	return gsma.Answer{Accepted: true, ServerCorrelationID: "S1"}, nil
}

func (wallets) Became(context.Context, string, string) gsma.Answer {
	return gsma.Answer{Result: contract.Result{Outcome: contract.Done, Source: "scheme"}}
}

const (
	channelRequest = `{\"payer\":{\"partyIdInfo\":{\"partyIdType\":\"MSISDN\",\"partyIdentifier\":\"27710101999\"}},\"payee\":{\"partyIdInfo\":{\"partyIdType\":\"MSISDN\",\"partyIdentifier\":\"27713803912\"}},\"amount\":{\"amount\":\"10.50\",\"currency\":\"USD\"}}`
	gsmaRequest    = `{\"amount\":\"10.50\",\"currency\":\"USD\",\"debitParty\":[{\"key\":\"msisdn\",\"value\":\"27710101999\"}],\"creditParty\":[{\"key\":\"msisdn\",\"value\":\"27713803912\"}]}`
	quoteRequest   = `{\"quoteId\":\"q-1\",\"transactionId\":\"t-1\",\"amount\":{\"amount\":\"10.50\",\"currency\":\"USD\"},\"payee\":{\"partyIdInfo\":{\"partyIdType\":\"MSISDN\",\"partyIdentifier\":\"27713803912\"}}}`
)

func vars(text string, more string) string {
	return `{"transactionId":"t-1","tenantId":"green","channelRequest":"` + text + `"` + more + `}`
}

// What each job type reads and writes: one case or more of each, the wanted variables among those that are set, and the message that
// is published.
var cases = []struct {
	job, variables string
	want           string // a JSON object: these variables, with these values
	message        string // "name key", "" for none
}{
	{"payer-local-quote-green", vars(channelRequest, ""), `{"localQuoteFailed":false,"externalAccountId":"green-1","fspFee":{"amount":"0.00","currency":"USD"},"payerCurrency":"USD"}`, ""},
	{"payer-local-quote-green", vars(channelRequest, `,"tenantId":"nowhere"`), `{"localQuoteFailed":true,"payerLookup":{"outcome":"rejected","code":"UNKNOWN_TENANT","reason":"no account system is configured for this tenant"}}`, ""},
	{"block-funds", vars(channelRequest, ""), `{"transferPrepareFailed":false,"transferCode":"t-1:hold","hold":{"outcome":"done","reference":"t-1:hold"}}`, ""},
	{"block-funds", vars(gsmaRequest, ""), `{"transferPrepareFailed":false,"transferCode":"t-1:hold"}`, ""},
	{"block-funds", `{"transactionId":"t-1","tenantId":"green","payer":{"partyIdType":"MSISDN","partyIdentifier":"27710101999"},"amount":"10.50","currency":"USD"}`, `{"transferPrepareFailed":false}`, ""},
	{"block-funds", vars(`{\"payer\":{\"partyIdInfo\":{\"partyIdType\":\"MSISDN\",\"partyIdentifier\":\"27710101999\"}},\"amount\":{\"amount\":5000,\"currency\":\"USD\"}}`, ""), `{"transferPrepareFailed":true,"errorInformation":"{\"errorInformation\":{\"errorCode\":\"4001\",\"errorDescription\":\"the account has insufficient funds\"}}"}`, ""},
	{"book-funds", vars(channelRequest, `,"transferState":"COMMITTED"`), `{"transferCreateFailed":true,"credit":{"outcome":"done","source":"scheme"}}`, ""},
	{"release-block", vars(channelRequest, `,"transferFailed":true`), `{"transferReleaseFailed":false,"release":{"outcome":"done","reference":"t-1:release"}}`, ""},
	{"release-block", vars(channelRequest, `,"transferState":"COMMITTED","transferFailed":false`), `{"transferReleaseFailed":true,"credit":{"outcome":"done","source":"scheme"}}`, ""},
	{"release-block", vars(channelRequest, `,"transferRetryCount":1`), `{"transferReleaseFailed":true}`, ""},
	{"party-lookup-local-blue", vars(channelRequest, `,"partyIdType":"MSISDN","partyId":"27713803912","payeeTenantId":"blue"`), `{"partyLookupFailed":false,"payeePartyResponse":"{\"partyIdInfo\":{\"partyIdType\":\"MSISDN\",\"partyIdentifier\":\"27713803912\",\"fspId\":\"blue\"},\"name\":\"holder\"}"}`, ""},
	{"party-lookup-local-blue", vars(channelRequest, `,"partyIdType":"MSISDN","partyId":"1","payeeTenantId":"blue"`), `{"partyLookupFailed":true,"payeePartyResponse":null,"errorCode":"3204"}`, ""},
	{"payee-quote-blue", vars(channelRequest, `,"tenantId":"blue","quoteSwitchRequest":"`+quoteRequest+`"`), `{"quoteFailed":false,"externalAccountId":"blue-1"}`, ""},
	{"payee-commit-transfer-blue", vars(channelRequest, `,"tenantId":"blue","quoteSwitchRequest":"`+quoteRequest+`"`), `{"transferCreateFailed":false,"transferCode":"t-1:credit"}`, ""},
	{"payee-commit-transfer-blue", vars(channelRequest, `,"tenantId":"blue","quoteSwitchRequest":"`+quoteRequest+`","switchTransferRequest":"{\"amount\":{\"amount\":\"10.51\",\"currency\":\"USD\"}}"`), `{"transferCreateFailed":true}`, ""},
	{"payee-deposit-transfer-blue", vars(gsmaRequest, `,"payeeTenantId":"blue"`), `{"transferCreateFailed":false,"book":{"outcome":"done","source":"peer"}}`, ""},
	{"payee-loan-transfer-blue", vars(gsmaRequest, `,"payeeTenantId":"blue","accountNumber":"blue-1"`), `{"transferCreateFailed":true,"credit":{"outcome":"rejected","code":"UNSUPPORTED","reason":"the account system rejected the request: UNSUPPORTED"},"release":{"outcome":"done","source":"peer"},"errorCode":"2002"}`, ""},
	{"payee-loan-transfer-blue", vars(gsmaRequest, `,"payeeTenantId":"lender","accountNumber":"456"`), `{"transferCreateFailed":false,"transferCode":"t-1:credit","book":{"outcome":"done","source":"peer"}}`, ""},
	{"account-identifier-blue", vars(`{\"creditParty\":[{\"key\":\"accountid\",\"value\":\"L456\"}]}`, ""), `{"accountIdentifier":"L","accountNumber":"456"}`, ""},
	{"transfer-validation", vars(channelRequest, `,"tenantId":"blue"`), `{"partyLookupFailed":false,"externalAccountId":"blue-1"}`, ""},
	{"transfer-validation-paygops", vars(channelRequest, ""), `{"partyLookupFailed":true}`, ""},
	{"transfer-settlement", vars(channelRequest, `,"tenantId":"blue"`), `{"transferSettlementFailed":false,"credit":{"outcome":"done","reference":"t-1:credit"}}`, ""},
	{"transfer-settlement-paygops", vars(channelRequest, ""), `{"transferSettlementFailed":true}`, ""},
	{"account-lookup", vars(channelRequest, `,"payeeTenantId":"blue"`), `{"payeeAccountStatusRetry":1}`, "account-lookup t-1"},
	{"interop-party-registration-blue", `{"tenantId":"blue","partyIdType":"MSISDN","partyId":"27713803912","account":"blue-1"}`, `{"interopRegistrationFailed":false,"accountCurrency":"USD"}`, ""},
	{"interop-party-registration-blue", `{"tenantId":"blue","partyIdType":"MSISDN","partyId":"27713803912","account":"blue-2"}`, `{"interopRegistrationFailed":true}`, ""},
	{
		"party-registration-oracle-blue",
		`{"tenantId":"blue","partyIdType":"MSISDN","partyId":"5","accountCurrency":"USD"}`,
		`{}`, "POST /participants 5",
	},
	{
		"party-lookup-request-green", vars(channelRequest, ""),
		`{"partyLookupRetryCount":1,"initiatorFspId":"green"}`, "GET /parties 27713803912",
	},
	{
		"quote-green", vars(channelRequest, `,"partyLookupFspId":"blue","quoteRetryCount":1`),
		`{"quoteRetryCount":2,"quoteId":"` + mojaloop.QuoteID("t-1") + `"}`, "POST /quotes t-1",
	},
	{"send-transfer-request-green", vars(channelRequest, `,"partyLookupFspId":"blue","payeeQuoteResponse":"{}"`), `{"transferRetryCount":1}`, "transfer-response t-1"},
	{"payer-request-confirm-green", vars(channelRequest, ""), `{"payerConfirmed":true}`, "accept-quote t-1"},
	{
		"party-lookup-local-response-blue",
		`{"tenantId":"blue","partyIdType":"MSISDN","partyId":"27713803912","payeePartyResponse":"{}","initiatorFspId":"green"}`,
		`{}`, "PUT /parties 27713803912",
	},
	{
		"payee-quote-response-blue", `{"tenantId":"blue","quoteSwitchRequest":"` + quoteRequest + `","localQuoteResponse":"{}"}`,
		`{}`, "PUT /quotes q-1",
	},
	{
		"transaction-request-green", vars(channelRequest, `,"partyLookupFspId":"blue"`),
		`{"transactionRequestRetryCount":1}`, "POST /transactionRequests t-1",
	},
	{
		"send-transaction-state-response-blue", `{"tenantId":"blue","transactionId":"t-1","initiatorFspId":"green"}`,
		`{}`, "PUT /transactionRequests t-1",
	},
	{"validate-transactional-data", vars(channelRequest, ""), `{"isTxnValid":true}`, ""},
	{"validate-transactional-data", vars(`{\"amount\":{\"amount\":\"0\",\"currency\":\"USD\"}}`, ""), `{"isTxnValid":false}`, ""},
	{"send-error-to-channel", `{"transactionId":"t-1"}`, `{"payeeLookup":{"outcome":"rejected","code":"TIMEOUT","reason":"the payee lookup got no response","source":"timer"}}`, ""},
	{"send-success-to-channel", `{"transactionId":"t-1","hold":{"outcome":"done"},"credit":{"outcome":"done"},"book":{"outcome":"done"}}`, `{}`, ""},
	{"send-unknown-to-channel", `{"transactionId":"t-1","hold":{"outcome":"done"},"transferRetryCount":3}`, `{"credit":{"outcome":"unknown","reason":"the transfer's outcome is not known yet","source":"scheme"}}`, ""},
	{"send-payee-success-to-channel", `{"transactionId":"t-1","tenantId":"green"}`, `{}`, "transferResponse t-1"},
	{"send-payee-failure-to-channel", `{"transactionId":"t-1","tenantId":"green"}`, `{}`, "transferResponse t-1"},
	{"checkAccountStatus", vars(channelRequest, ""), `{"payeeAccountStatusRetry":1}`, "accountStatus t-1"},
	{"initiateTransfer", vars(channelRequest, ""), `{"paymentTransferRetry":1,"serverCorrelationId":"S1"}`, ""},
	{"initiateTransfer", vars(channelRequest, `,"paymentTransferRetry":1`), `{"paymentTransferRetry":2}`, "transferResponse t-1"},
	{"transactionState", vars(channelRequest, `,"paymentTransferRetry":1`), `{"paymentTransferRetry":2}`, "transferResponse t-1"},
	{"mockInitiateTransfer", `{"transactionId":"t-1","tenantId":"green"}`, `{"transactionFailed":false}`, "mockTransferResponse t-1"},
	{"mockPayerBlockFunds", `{"transactionId":"t-1"}`, `{"transferPrepareFailed":false,"hold":{"outcome":"done","source":"mock"}}`, ""},
}

func TestJobsReadAndWriteTheirVariables(t *testing.T) {
	for i, c := range cases {
		t.Run(fmt.Sprintf("%02d %s", i, c.job), func(t *testing.T) {
			t.Parallel()
			handlers, mail := bench(t)
			var handler sdk.Handler
			for _, h := range handlers {
				if h.Type() == c.job {
					handler = h
				}
			}
			gateway, client := sdktest.NewGateway(t)
			defer sdktest.Run(t, client, handler)()
			end := gateway.Await(t, gateway.Add(&gatewaypb.ActivatedJob{Type: c.job, Variables: c.variables, ProcessInstanceKey: 7, ElementInstanceKey: 8}), "completed")
			var got, want map[string]any
			if err := errors.Join(json.Unmarshal([]byte(end.Variables), &got), json.Unmarshal([]byte(c.want), &want)); err != nil {
				t.Fatal(err)
			}
			for name := range want {
				if diff := cmp.Diff(want[name], got[name]); diff != "" {
					t.Errorf("%s: %s\n%s", name, diff, end.Variables)
				}
			}
			mail.Lock()
			defer mail.Unlock()
			sent := ""
			for _, m := range mail.messages {
				sent = m.Name + " " + m.Key
			}
			if sent != c.message || len(mail.messages) > 1 {
				t.Errorf("published %+v, want %q", mail.messages, c.message)
			}
		})
	}
}

// Every job is safe to be delivered twice, and refuses variables of the wrong types.
func TestJobsKeepTheContractOfTheSDK(t *testing.T) {
	seen := map[string]bool{}
	for _, c := range cases {
		if seen[c.job] {
			continue
		}
		seen[c.job] = true
		handlers, _ := bench(t)
		for _, h := range handlers {
			if h.Type() == c.job {
				t.Run(c.job, func(t *testing.T) {
					sdktest.Contract(t, h, sdktest.Case{Name: "delivered", Variables: c.variables})
				})
			}
		}
	}
}

// bench is the workers over two ledgers with an account each, and a Fineract with a loan.
func bench(t *testing.T) ([]sdk.Handler, *post) {
	t.Helper()
	systems := map[string]ams.System{}
	for tenant, a := range map[string]struct {
		account, phone string
		cents          int64
	}{"green": {"green-1", "27710101999", 100_000}, "blue": {"blue-1", "27713803912", 0}} {
		books, err := ledgertest.Make()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := books.Close(); err != nil {
				t.Error(err)
			}
		})
		err = books.OpenAccount(ams.Account(a.account), "holder", money.Amount{Minor: a.cents, Currency: "USD"}, ams.PartyID{Type: "MSISDN", Identifier: a.phone})
		if err != nil {
			t.Fatal(err)
		}
		systems[tenant] = books
	}
	lender, err := fineracttest.Make(fineractdouble.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(lender.Server.Close)
	lender.Double.OpenLoan(fineracttest.Tenant, "456", "holder", money.Amount{Minor: 100_000, Currency: "USD"})
	systems["lender"] = lender.System()
	mail := &post{}
	in := &mojaloop.Inbound{Inbox: mail, Engine: mail}
	return phee.Handlers(phee.Parts{
		Tenants: []string{"green", "blue"}, Inbox: mail, Scheme: notingScheme{mail}, Inbound: in, Engine: &sdktest.Keys{}, Mocks: true,
		Systems:   func(tenant string) (ams.System, bool) { s, ok := systems[tenant]; return s, ok },
		Providers: func(tenant string) (pheegsma.Provider, bool) { return wallets{}, tenant == "green" },
	}), mail
}
