package mpesa_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	client "github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/mpesa"
	"github.com/payhub/payhub/internal/sim/mpesasim"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const customer = "254708374149"

// engine keeps keys, as the engine's log does, and messages, as the inbox does.
type engine struct {
	sync.Mutex
	sdktest.Keys
	messages []contract.Inbound
	seen     map[string]bool
}

func (e *engine) Receive(_ context.Context, in contract.Inbound) (contract.Receipt, error) {
	e.Lock()
	defer e.Unlock()
	if e.seen[in.ID] {
		return contract.Receipt{Duplicate: true}, nil
	}
	e.seen[in.ID] = true
	e.messages = append(e.messages, in)
	return contract.Receipt{}, nil
}

func (e *engine) said() []contract.Inbound {
	e.Lock()
	defer e.Unlock()
	return append([]contract.Inbound{}, e.messages...)
}

// bench is a connector, M-PESA, and an engine.
type bench struct {
	t      *testing.T
	sim    *mpesasim.Provider
	engine *engine
	mpesa.Connector
	settle func() // ends the callbacks
}

func newBench(t *testing.T) *bench {
	t.Helper()
	b := &bench{t: t, sim: mpesasim.New(), engine: &engine{seen: map[string]bool{}}}
	b.sim.Open(customer, 100)
	provider := httptest.NewServer(b.sim)
	// Whoever takes a callback knows nothing but the engine, as after a restart.
	callbacks := httptest.NewServer(client.Callbacks("/cb", func(ctx context.Context, n client.Notification) error { return b.Take(ctx, n) }))
	c, err := client.New(client.Config{
		BaseURL: provider.URL, CallbackURL: callbacks.URL + "/cb", Tenant: "green", Shortcode: "174379", Passkey: "p", ConsumerKey: "k", ConsumerSecret: "s",
		HTTP: provider.Client(),
	})
	if err != nil {
		t.Fatal(err)
	}
	b.Connector = mpesa.Connector{
		Providers: func(tenant string) (mpesa.Provider, bool) { return c, tenant == "green" }, Engine: b.engine, Inbox: b.engine,
	}
	b.settle = sync.OnceFunc(b.sim.Close)
	t.Cleanup(func() {
		b.settle()
		callbacks.Close()
		provider.Close()
	})
	return b
}

const asked = `{"transactionId":"t-1","tenantId":"green","channelRequest":"{\"payer\":{\"partyIdInfo\":{\"partyIdType\":\"MSISDN\",\"partyIdentifier\":\"254708374149\"}},\"payee\":{\"partyIdInfo\":{\"partyIdType\":\"ACCOUNT_ID\",\"partyIdentifier\":\"a-1\"}},\"amount\":{\"amount\":\"10\",\"currency\":\"KES\"}}"`

// run has a handler do a job, and gives what it answered.
func (b *bench) run(h sdk.Handler, variables string) map[string]any {
	b.t.Helper()
	gateway, c := sdktest.NewGateway(b.t)
	defer sdktest.Run(b.t, c, h)()
	end := gateway.Await(b.t, gateway.Add(&gatewaypb.ActivatedJob{Type: h.Type(), Variables: variables, ProcessInstanceKey: 7, ElementInstanceKey: 8}), "completed")
	var got map[string]any
	if err := json.Unmarshal([]byte(end.Variables), &got); err != nil {
		b.t.Fatal(err)
	}
	return got
}

// await waits for so many messages.
func (b *bench) await(messages int) {
	b.t.Helper()
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline) && len(b.engine.said()) < messages; {
		time.Sleep(time.Millisecond)
	}
}

func outcome(v any) string {
	step, _ := v.(map[string]any)
	text, _ := step["outcome"].(string)
	return text
}

// Under each fault the customer is asked once, and the flow hears once and only what is true: from the callback, else when it asks.
func TestTheFlowHearsTheTruthOnce(t *testing.T) {
	for _, test := range []struct {
		fault    mpesasim.Fault
		callback bool // the callback alone tells it
		want     string
	}{
		{mpesasim.None, true, `"done"`},
		{mpesasim.Double, true, `"done"`},
		{mpesasim.Contradicts, true, `"rejected"`},
		{mpesasim.Cancelled, true, `"rejected"`},
		{mpesasim.AnswerLost, true, `"done"`},
		{mpesasim.Lost, false, `"done"`},
		{mpesasim.Late, false, `"done"`},
		{mpesasim.Wrong, false, `"done"`},
		{mpesasim.Pending, false, `"done"`},
	} {
		t.Run(string(test.fault), func(t *testing.T) {
			b := newBench(t)
			b.sim.Script(test.fault)
			got := b.run(mpesa.InitTransfer(b.Connector), asked+`}`)
			if got["transactionFailed"] != false || got["transferCreateFailed"] != false || outcome(got["hold"]) != "unknown" || got["timer"] != "PT30S" {
				t.Errorf("%v", got)
			}
			if !test.callback {
				if test.fault == mpesasim.Pending {
					waits := b.run(mpesa.GetTransactionStatus(b.Connector), fmt.Sprintf(asked+`,"mpesaTransactionId":%q,"timer":"PT30S"}`, got["mpesaTransactionId"]))
					if waits["mpesaTransactionStatusRetryCount"] != 1.0 || waits["timer"] != "PT60S" || len(b.engine.said()) != 0 {
						t.Errorf("%v, %v", waits, b.engine.said())
					}
					b.sim.Settle()
				}
				b.run(mpesa.GetTransactionStatus(b.Connector), fmt.Sprintf(asked+`,"mpesaTransactionId":%q,"mpesaTransactionStatusRetryCount":"1"}`, got["mpesaTransactionId"]))
				b.sim.Settle()
			}
			b.await(1)
			time.Sleep(30 * time.Millisecond) // a second callback changes nothing
			b.settle()
			messages := b.engine.said()
			if len(messages) != 1 || b.sim.Pushes() != 1 {
				t.Fatalf("%d pushes, %d messages: %+v", b.sim.Pushes(), len(messages), messages)
			}
			m := messages[0]
			if test.fault == mpesasim.None && !strings.Contains(string(m.Variables), `"book":{"outcome":"done","reference":"Rws_CO_1"`) {
				t.Errorf("the receipt number is not the booking's reference: %s", m.Variables)
			}
			if m.Name != "transaction-request" || m.Key != "t-1" || m.Aliases[0] != (contract.Alias{API: mpesa.APICheckout, Key: "ws_CO_1"}) || m.PatienceSeconds < 300 {
				t.Errorf("%+v", m)
			}
			if text := string(m.Variables); !strings.Contains(text, `"hold":{"outcome":`+test.want) || !strings.Contains(text, `"mpesaTransactionId":"ws_CO_1"`) {
				t.Errorf("%s", text)
			}
		})
	}
}

// A job that is delivered again after its process died asks nobody a second time, unless the first surely asked nobody.
func TestAPushIsNotRepeated(t *testing.T) {
	b := newBench(t)
	b.sim.Script(mpesasim.Lost)
	b.run(mpesa.InitTransfer(b.Connector), asked+`}`)
	again := b.run(mpesa.InitTransfer(b.Connector), asked+`}`)
	if b.sim.Pushes() != 1 || b.sim.Takings() != 10 || outcome(again["hold"]) != "unknown" {
		t.Errorf("%d pushes, paid %d, %v", b.sim.Pushes(), b.sim.Takings(), again)
	}
	b = newBench(t)
	b.sim.Script(mpesasim.Busy, mpesasim.Lost)
	b.run(mpesa.InitTransfer(b.Connector), asked+`}`)
	if b.sim.Pushes() != 1 {
		t.Errorf("after 429: %d pushes", b.sim.Pushes())
	}
	b = newBench(t)
	b.sim.Script(mpesasim.Broken)
	if got := b.run(mpesa.InitTransfer(b.Connector), asked+`}`); outcome(got["hold"]) != "unknown" || got["mpesaTransactionId"] != nil {
		t.Errorf("%v", got)
	}
	if b.run(mpesa.InitTransfer(b.Connector), asked+`}`); b.sim.Pushes() != 0 {
		t.Error("after a broken answer it was sent again")
	}
}

func TestRefusalsFailTheFlowAtOnce(t *testing.T) {
	b := newBench(t)
	got := b.run(mpesa.InitTransfer(b.Connector), strings.Replace(asked, "KES", "USD", 1)+`}`)
	if got["transactionFailed"] != true || got["transferCreateFailed"] != true || outcome(got["hold"]) != "rejected" || b.sim.Pushes() != 0 {
		t.Errorf("%v", got)
	}
}

// The flow ends by the first worker's refusal: the customer must not be asked by a second one, whose push M-PESA would take.
func TestARefusedPushIsNotRepeated(t *testing.T) {
	b := newBench(t)
	b.run(mpesa.InitTransfer(b.Connector), strings.Replace(asked, "KES", "USD", 1)+`}`)
	if again := b.run(mpesa.InitTransfer(b.Connector), asked+`}`); outcome(again["hold"]) != "rejected" || b.sim.Pushes() != 0 {
		t.Errorf("%d pushes, %v", b.sim.Pushes(), again)
	}
	// A flow that went on by a worker who saw the push still open hears of it when it asks.
	b.run(mpesa.GetTransactionStatus(b.Connector), asked+`}`)
	if said := b.engine.said(); len(said) != 1 || said[0].Facts.State != "rejected" {
		t.Errorf("%+v", said)
	}
}

func TestARequestInMPESAsWords(t *testing.T) {
	b := newBench(t)
	b.sim.Script(mpesasim.Lost)
	b.run(mpesa.InitTransfer(b.Connector), `{"transactionId":"t-1","tenantId":"green","mpesaChannelRequest":"{\"PhoneNumber\":\"254708374149\",\"Amount\":12,\"AccountReference\":\"a\"}"}`)
	if b.sim.Takings() != 12 {
		t.Errorf("paid %d", b.sim.Takings())
	}
}

// A callback that is not M-PESA's, or about another payment's push, is refused, whatever it claims.
func TestForeignCallbacksAreRefused(t *testing.T) {
	b := newBench(t)
	b.sim.Script(mpesasim.Lost, mpesasim.Lost)
	b.run(mpesa.InitTransfer(b.Connector), asked+`}`)
	p, _ := b.Providers("green")
	code := codeFor(t, p, "t-1")
	if _, err := b.engine.Claim(t.Context(), sdk.OnceKey{Tenant: "green", API: mpesa.APICheckout, Key: "ws_CO_9"}, 99); err != nil {
		t.Fatal(err)
	}
	for name, n := range map[string]client.Notification{
		"another tenant":         {Tenant: "blue", TransactionID: "t-1", Code: code, CheckoutRequestID: "ws_CO_1"},
		"a guessed URL":          {Tenant: "green", TransactionID: "t-1", Code: "guess", CheckoutRequestID: "ws_CO_1"},
		"another payment's code": {Tenant: "green", TransactionID: "t-2", Code: code, CheckoutRequestID: "ws_CO_1"},
		"another payment's push": {Tenant: "green", TransactionID: "t-1", Code: code, CheckoutRequestID: "ws_CO_9"},
		"a payment without push": {Tenant: "green", TransactionID: "t-3", Code: codeFor(t, p, "t-3"), CheckoutRequestID: "ws_CO_1"},
	} {
		if err := b.Take(t.Context(), n); !errors.Is(err, client.ErrForeign) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if len(b.engine.said()) != 0 {
		t.Errorf("%+v", b.engine.said())
	}
}

// codeFor is the code that M-PESA was told, read from the URL of a push as M-PESA gets it.
func codeFor(t *testing.T, p mpesa.Provider, transactionID string) string {
	t.Helper()
	c, ok := p.(*client.Client)
	if !ok {
		t.Fatal("no client")
	}
	url := c.CallbackURL(transactionID)
	return url[strings.LastIndex(url, "/")+1:]
}

func TestJobsKeepTheContractOfTheSDK(t *testing.T) {
	b := newBench(t)
	b.run(mpesa.InitTransfer(b.Connector), asked+`}`)
	for _, h := range []sdk.Handler{mpesa.InitTransfer(b.Connector), mpesa.GetTransactionStatus(b.Connector), mpesa.DeleteWorkflowInstanceKey()} {
		t.Run(h.Type(), func(t *testing.T) {
			sdktest.Contract(t, h, sdktest.Case{Name: "delivered", Variables: asked + `,"mpesaTransactionId":"ws_CO_1"}`})
		})
	}
}

// together is an engine whose first two readers get their answers at the same moment.
type together struct {
	*engine
	readers atomic.Int32
	met     sync.WaitGroup
}

func (e *together) Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	view, err := e.engine.Lookup(ctx, key)
	if e.readers.Add(1) <= 2 {
		e.met.Done()
		e.met.Wait()
	}
	return view, err
}

// Two workers have the same job, and both find that nothing was sent yet.
func TestTwoWorkersAskTheCustomerOnce(t *testing.T) {
	b := newBench(t)
	both := &together{engine: b.engine}
	both.met.Add(2)
	b.Engine = both
	var workers sync.WaitGroup
	for range 2 {
		workers.Go(func() { b.run(mpesa.InitTransfer(b.Connector), asked+`}`) })
	}
	workers.Wait()
	if b.sim.Pushes() != 1 {
		t.Errorf("the customer was asked %d times, and paid %d", b.sim.Pushes(), b.sim.Takings())
	}
}
