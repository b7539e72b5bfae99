package request_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/orders/request"
	"github.com/payhub/payhub/hub/internal/orders/starts"
	"github.com/payhub/payhub/hub/internal/records/refund"
)

// log stands for the engine's: a key starts once.
type log struct {
	started map[sdk.OnceKey]sdk.Once
	fail    error
}

func (l *log) CreateOnce(_ context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	if l.fail != nil {
		err := l.fail
		l.fail = nil
		return sdk.Instance{}, false, err
	}
	first, again := l.started[once.OnceKey]
	if again && string(first.BodyHash) != string(once.BodyHash) {
		return sdk.Instance{}, false, fmt.Errorf("%w (test)", sdk.ErrKeyReused)
	}
	l.started[once.OnceKey] = once
	return sdk.Instance{}, !again, nil
}

func (l *log) Start(ctx context.Context, r intake.Request) (sdk.Instance, bool, error) {
	return l.CreateOnce(ctx, r.Once)
}

// AppendJournal finds no journal, as for a payment that was started on data format 1.
func (l *log) AppendJournal(context.Context, sdk.Append) ([]byte, bool, error) {
	return nil, false, sdk.ErrNotFound
}

// Bind accepts every key, because no test uses one twice.
func (l *log) Bind(context.Context, sdk.OnceKey, int64) error { return nil }

func (l *log) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	once, known := l.started[key]
	if !known {
		return sdk.InstanceView{}, sdk.ErrNotFound
	}
	text, err := json.Marshal(once.Variables)
	return sdk.InstanceView{Variables: text, Ended: true}, err
}

const asked = `{"request":{"tenant":"greenbank","payeeTenant":"bluebank","origin":"r-1","payer":{"partyIdType":"MSISDN","partyIdentifier":"1"},` +
	`"payee":{"partyIdType":"MSISDN","partyIdentifier":"2"},"amount":{"amount":%q,"currency":"USD"},"scenario":"PAYMENT"}}`

// play has jobs done one after the other and gives how each ended.
func play(t *testing.T, l *log, jobs ...string) (ends []sdktest.End) {
	t.Helper()
	tenants, err := tenant.New(tenant.Tenant{
		ID: "greenbank", Flows: map[string]string{tenant.PurposeTransfer: "local-transfer"},
		Times:      tenant.Times{AnswerTime: time.Minute},
		LatePolicy: contract.LateBook,
	}, tenant.Tenant{ID: "bluebank", Flows: map[string]string{tenant.PurposeTransfer: "local-transfer"}})
	if err != nil {
		t.Fatal(err)
	}
	gateway, client := sdktest.NewGateway(t)
	defer sdktest.Run(t, client, request.StartHandler(l, tenants, nil, exempt{}))()
	for _, variables := range jobs {
		ends = append(ends, gateway.Await(t, gateway.Add(&gatewaypb.ActivatedJob{
			Type: contract.JobTransferStart, Variables: variables, Retries: 3,
		}), "completed", "error", "incident", "waiting"))
	}
	return ends
}

func result(t *testing.T, end sdktest.End) contract.TransferStartResult {
	t.Helper()
	var answer contract.Answer[contract.TransferStartResult]
	if err := json.Unmarshal([]byte(end.Variables), &answer); err != nil {
		t.Fatalf("%+v: %v", end, err)
	}
	return answer.Result
}

func TestARequestIsPaidOnce(t *testing.T) {
	l := &log{started: map[sdk.OnceKey]sdk.Once{}}
	ends := play(t, l, fmt.Sprintf(asked, "10.50"), fmt.Sprintf(asked, "10.50"), fmt.Sprintf(asked, "99.00"))
	id := refund.TransferID("greenbank", "r-1")
	for _, end := range ends[:2] {
		if r := result(t, end); r.Outcome != contract.Done || r.TransactionID != id {
			t.Errorf("%+v", r)
		}
	}
	if r := result(t, ends[2]); r.Outcome != contract.Rejected || r.Code != contract.CodeReferenceConflict {
		t.Errorf("the same request with another amount: %+v", r)
	}
	if len(l.started) != 1 {
		t.Fatalf("started %v", l.started)
	}
	once := l.started[sdk.OnceKey{Tenant: "greenbank", API: "transfer", Key: id}]
	var start struct {
		contract.Start
		AnswerTime string `json:"answerTime"`
		LatePolicy string `json:"latePolicy"`
	}
	text, err := json.Marshal(once.Variables)
	if err = errors.Join(err, json.Unmarshal(text, &start)); err != nil {
		t.Fatal(err)
	}
	if once.ProcessID != "local-transfer" || start.AnswerTime != "PT60S" || start.LatePolicy != "book" || start.TransactionID != id || start.Payee.ID != "2" || start.Amount.Value != "10.50" || !start.IsRtpRequest {
		t.Errorf("%+v", once)
	}
}

func TestWhatCannotBeStarted(t *testing.T) {
	l := &log{started: map[sdk.OnceKey]sdk.Once{}}
	if r := result(t, play(t, l, `{"request":{"tenant":"redbank","origin":"r-1"}}`)[0]); r.Code != contract.CodeUnknownTenant {
		t.Errorf("an unknown tenant: %+v", r)
	}
	l.fail = status.Error(codes.NotFound, "no such process")
	if end := play(t, l, fmt.Sprintf(asked, "1.00"))[0]; end.State != "incident" {
		t.Errorf("a flow that is not deployed: %+v", end)
	}
	l.fail = errors.New("connection refused")
	if end := play(t, l, fmt.Sprintf(asked, "1.00"))[0]; end.State == "completed" || end.State == "error" {
		t.Errorf("an engine that cannot be reached: %+v", end)
	}
	if len(l.started) != 0 {
		t.Errorf("started %v", l.started)
	}
}

// exempt is an authority for which every start is a consented request or a checked refund.
type exempt struct{}

func (exempt) StartTransfer(context.Context, starts.TransferJob) sdk.Outcome[starts.TransferAnswer] {
	return nil
}
