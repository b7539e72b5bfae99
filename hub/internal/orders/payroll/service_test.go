package payroll

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/intake"
)

// failingEngine fails every lookup, and panics at any other call, so a test also fails if a row is stored.
type failingEngine struct {
	batch.Engine
	err error
}

func (e failingEngine) Lookup(context.Context, sdk.OnceKey) (sdk.InstanceView, error) {
	return sdk.InstanceView{}, e.err
}

// neverRestored is the engine of a hub that awaits no recovery.
type neverRestored struct{ intake.Engine }

func (neverRestored) CheckRecovered(context.Context) error { return nil }

func serviceWith(t *testing.T, lookupErr error) (*Service, tenant.Tenant) {
	t.Helper()
	tenants, err := tenant.New(tenant.Tenant{
		ID: "greenbank", DefaultPayee: "greenbank", Flows: map[string]string{tenant.PurposeTransfer: "local-transfer"},
	})
	if err != nil {
		t.Fatal(err)
	}
	owner, _ := tenants.Get("greenbank")
	return New(Dependencies{
		Engine: failingEngine{err: lookupErr}, Orders: &intake.Service{Engine: neverRestored{}}, Tenants: tenants, Slots: NewSlots(),
		Now: func() time.Time { return time.Unix(1_800_000_000, 0) }, Log: slog.New(slog.DiscardHandler),
	}), owner
}

// invalidSheet has a zero amount in line 2, no payee in line 3, and then 101 rows with the id of line 2.
func invalidSheet() []byte {
	const header = "request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,amount,currency\n"
	row := func(id, payee, amount string) string {
		return fmt.Sprintf("%s,MSISDN,27710101999,MSISDN,%s,%s,USD\n", id, payee, amount)
	}
	return []byte(header + row("a", "27710102999", "0") + row("b", "", "1") + strings.Repeat(row("a", "27710102999", "1"), 101))
}

func TestClientsAndOperatorsGetTheSameValidationErrors(t *testing.T) {
	s, owner := serviceWith(t, sdk.ErrNotFound)
	_, err := s.Accept(t.Context(), Request{Tenant: owner, File: SheetFile(invalidSheet(), "")})
	invalid, ok := errors.AsType[*RowsError](err)
	if !ok || len(invalid.Violations) != maxViolations || invalid.Unlisted != "the file has 3 more errors" {
		t.Fatalf("Accept returned %#v", err)
	}
	for i, want := range map[int]intake.Fault{0: intake.Missing, 1: intake.Duplicate, maxViolations - 1: intake.NotPositive} {
		if got := invalid.Violations[i]; got.Fault != want {
			t.Errorf("violation %d is %+v, want the fault %d", i, got, want)
		}
	}

	_, _, err = s.Draft(t.Context(), owner.ID, contract.BatchOrder{}, invalidSheet())
	sentences, _ := errors.AsType[batch.InvalidError](err)
	if len(sentences) != maxViolations+1 {
		t.Fatalf("Draft returned %#v", err)
	}
	if sentences[0] != "line 3, payee_identifier is missing" || sentences[maxViolations] != invalid.Unlisted {
		t.Errorf("Draft returned %q", sentences)
	}
}

// A client that gets a rejection may send the rows again under a new key, so a request that may be a repeat must not get one.
func TestARequestIsNotRejectedWhileItMayBeARepeat(t *testing.T) {
	outage := errors.New("the engine is down")
	s, owner := serviceWith(t, outage)
	for name, r := range map[string]Request{
		"invalid rows":   {Tenant: owner, File: SheetFile(invalidSheet(), "")},
		"invalid header": {Tenant: owner, Rejection: errors.New("a header is invalid")},
	} {
		if _, err := s.Accept(t.Context(), r); !errors.As(err, new(*RepeatCheckError)) || !errors.Is(err, outage) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestClientsAndOperatorsWaitForTheSameSlots(t *testing.T) {
	s, owner := serviceWith(t, sdk.ErrNotFound)
	for range filesAtOnce {
		s.deps.Slots.Acquire(t.Context())
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := s.Accept(ended, Request{Tenant: owner}); !errors.Is(err, ErrBusy) {
		t.Errorf("Accept returned %v", err)
	}
	if _, _, err := s.Draft(ended, owner.ID, contract.BatchOrder{}, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("Draft returned %v", err)
	}
}
