package inbox

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/journal"
)

// LateResults tells the inbox what a late message means for the payment of an instance.
type LateResults interface {
	// Confirms reports whether a success agrees with an ended payment whose flow never waits for it.
	Confirms(m contract.Inbound, view sdk.InstanceView) bool
	// Doubt returns what a success or an abort puts in doubt, or the zero value.
	Doubt(m contract.Inbound, view sdk.InstanceView) (Doubt, error)
	// Progress reads an ended payment. It may correct the variables, with which a late posting or a reversal then starts.
	Progress(view sdk.InstanceView, variables map[string]json.RawMessage) (Progress, error)
	// Reserve comes last before a late posting, and returns [ErrNotDone] to reject it.
	Reserve(ctx context.Context, variables map[string]json.RawMessage) error
}

// WrapLateResults installs a LateResults that judges some payments itself, and passes the others on to next.
func WrapLateResults(wrap func(next LateResults, engine Engine) LateResults) Option {
	return func(b *Inbox) { b.late = wrap(b.late, b.engine) }
}

// Doubt has the ids under which status reads find a late message.
type Doubt struct {
	// Payment is zero unless it has a caller, who is then called back.
	Payment contract.EndedPayment
	// TransferID is empty unless a scheme has brought the payment.
	TransferID string
}

// Progress is how far a payment has got.
type Progress struct {
	// Steps are the results of the flow's own money jobs.
	contract.Steps
	State contract.State
	// Decision is an operator's last one, even if the results contradict it.
	Decision contract.Decision
}

// executed judges the payments that the executor runs. Their results reach them as signals, so they have no steps of their own.
type executed struct{}

func (executed) Confirms(contract.Inbound, sdk.InstanceView) bool { return false }

func (executed) Doubt(m contract.Inbound, view sdk.InstanceView) (d Doubt, err error) {
	if p := journal.Read(view); !ReportsAbort(m) && p.History.Final != "" && p.Status().State != contract.Committed {
		err = json.Unmarshal(view.Variables, &d.Payment)
	}
	return d, err
}

func (executed) Progress(view sdk.InstanceView, _ map[string]json.RawMessage) (Progress, error) {
	p := journal.Read(view)
	if rejection := p.CheckAdjustable(); rejection != nil {
		return Progress{}, fmt.Errorf("%w: %s", ErrNotDone, rejection.Reason)
	}
	return Progress{State: p.Status().State}, nil
}

func (executed) Reserve(context.Context, map[string]json.RawMessage) error { return nil }
