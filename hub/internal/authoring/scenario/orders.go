package scenario

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// order is a payment, a refund or a plain instance that the case itself has started.
type order struct {
	key sdk.OnceKey
	// name is the caller's key, which stands for the payment's id in a step.
	name  string
	plain bool
	// rejection is why the hub has not accepted it.
	rejection string
}

// latest returns the order that expectations and steps concern. It is the zero order if timers start the flow.
func (r *run) latest() order {
	if len(r.orders) == 0 {
		return order{}
	}
	return r.orders[len(r.orders)-1]
}

// refundable returns the payment of a start with a name, or else the latest of the case's own that is no refund.
func (r *run) refundable(ctx context.Context, start string) (original order) {
	if start != "" {
		return r.startedOrder(ctx, start)
	}
	for _, o := range r.orders {
		if o.key.API != journal.APIRefund && o.rejection == "" && !o.plain {
			original = o
		}
	}
	return original
}

// idOf replaces the name of an order with its payment's id.
func (r *run) idOf(name string) string {
	if i := slices.IndexFunc(r.orders, func(o order) bool { return o.name == name }); i >= 0 {
		return r.orders[i].key.Key
	}
	return name
}

// start starts the case's payment, or else a plain instance of its flow.
func (r *run) start(ctx context.Context) error {
	isPayment := r.Setup.Payment.Amount != ""
	switch flow := r.suite.processes[r.flow()]; {
	case flow == nil:
		return fmt.Errorf("the flow %q is neither built in nor in the folder", r.flow())
	case !isPayment && (r.Setup.Flow == "" || isScheduled(flow)):
		return nil
	case isPayment && r.settings != nil:
		if err := r.pay(ctx, r.Setup.Payment); err != nil {
			return err
		}
		return r.checkFlow(ctx)
	}
	once := sdk.Once{
		OnceKey: sdk.OnceKey{Tenant: record.DefaultTenant, API: journal.APITransfer, Key: transactionID}, BodyHash: []byte{1},
		ProcessID: r.flow(), Variables: r.Setup.Variables,
	}
	if isPayment {
		tenants, err := r.directory()
		if err != nil {
			return err
		}
		if once, err = r.describePayment(tenants, once); err != nil {
			return fmt.Errorf("payment: %w", err)
		}
	}
	r.orders = append(r.orders, order{key: once.OnceKey, name: transactionID, plain: !isPayment})
	_, _, err := r.client.CreateOnce(ctx, once)
	return err
}

// isScheduled reports whether a process can be started by its timer, and not by a caller.
func isScheduled(p *bpmn.Process) bool {
	return p.Root().NoneStart == nil && slices.ContainsFunc(p.Root().Starts, func(e *bpmn.Element) bool { return e.Timer != nil })
}

// checkFlow keeps a case from passing with a flow that the hub would not run.
func (r *run) checkFlow(ctx context.Context) error {
	paid, err := r.read(ctx, r.latest())
	if runs := paid.view.ProcessID; runs != "" && r.Setup.Flow != "" && runs != r.Setup.Flow {
		return fmt.Errorf("the settings run the flow %s, not %s: bind it in the tenant's flows", runs, r.Setup.Flow)
	}
	return err
}

// terms returns the parties and the amount.
func (p paymentSpec) terms() (payment.Terms, error) {
	sum, amountErr := parseAmount(p.Amount)
	payer, payerErr := parseParty(p.Payer)
	payee, payeeErr := parseParty(p.Payee)
	return payment.Terms{
		Tenant: p.Tenant, PayeeTenant: p.PayeeTenant, Payer: payer, Payee: payee, Amount: payment.Wire(sum),
		PayerRail: p.PayerRail, PayeeRail: p.PayeeRail,
	}, cmp.Or(amountErr, payerErr, payeeErr)
}

// owner returns the tenant that orders the payment, or that gets it from a rail.
func (p paymentSpec) owner() string {
	if p.PayerRail != "" {
		return cmp.Or(p.PayeeTenant, p.Tenant, payeeTenant)
	}
	return cmp.Or(p.Tenant, payerTenant)
}

// pay gives a payment to the hub's intake, as /v1 or a rail does.
func (r *run) pay(ctx context.Context, p paymentSpec) error {
	ownerID := p.owner()
	owner, known := r.hub.orders.Tenants.Get(ownerID)
	t, termsErr := p.terms()
	labels, labelsErr := r.labels()
	switch {
	case termsErr != nil || labelsErr != nil:
		return fmt.Errorf("payment: %w", cmp.Or(termsErr, labelsErr))
	case !known:
		return fmt.Errorf("payment: the settings have no tenant %q: name one as tenant", ownerID)
	case p.PayerRail != "" && !owner.HasRail(p.PayerRail):
		return fmt.Errorf("payment: the tenant %s has no rail %q", ownerID, p.PayerRail)
	case p.Incoming && p.PayerRail == "":
		return errors.New("payment: an incoming payment needs payerRail")
	}
	envelope := r.envelope(owner)
	envelope.CreatedBy = cmp.Or(p.Caller, envelope.CreatedBy)
	if p.Incoming {
		report := intake.Report{ProviderReference: envelope.Key, Payer: t.Payer, Payee: &t.Payee, Amount: t.Amount, Note: labels.Note}
		r.record(r.hub.orders.Receive(ctx, r.hub.orders.Rails.Find(ownerID, p.PayerRail), report))
		return nil
	}
	o := intake.Order{
		Envelope: envelope, Kind: payment.KindTransfer, API: journal.APITransfer, SharedKey: true,
		Payer: t.Payer, Payee: t.Payee, Amount: t.Amount, Channel: intake.Channel{CustomData: labels.CustomData},
		Instruction: payment.Instruction{Description: labels.Note, Labels: payment.Labels{Reference: labels.Reference}},
	}
	o.Details = intake.DetailsOf(o.Instruction)
	if p.PayerRail != "" {
		o.Kind, o.Via, o.Payer.FSP = payment.KindCollection, p.PayerRail, p.PayerRail
	} else {
		o.Payee.FSP = cmp.Or(p.PayeeRail, p.PayeeTenant)
	}
	r.record(r.hub.orders.Submit(ctx, o))
	return nil
}

// labels are the variables that a caller can give to a payment.
type labels struct {
	Note       string         `json:"note"`
	Reference  string         `json:"clientRefId"`
	CustomData []intake.Datum `json:"customData"`
}

func (r *run) labels() (l labels, err error) {
	for _, name := range sortedKeys(r.Setup.Variables) {
		if !slices.Contains([]string{"note", "clientRefId", "customData"}, name) {
			return l, fmt.Errorf("the hub starts a payment without the variable %s: a caller's data is in note, clientRefId and customData", name)
		}
	}
	text, err := json.Marshal(r.Setup.Variables)
	if err == nil {
		err = json.Unmarshal(text, &l)
	}
	return l, err
}

// refund has the payee's tenant give back the case's latest payment. An empty amount is all of it.
func (r *run) refund(ctx context.Context, wanted refundStep) error {
	original := r.refundable(ctx, wanted.Of)
	paid, err := r.read(ctx, original)
	if err != nil {
		return err
	}
	payee, known := r.hub.orders.Tenants.Get(paid.Terms.PayeeTenant)
	if !known {
		return errors.New("refund needs an earlier payment to an account of a tenant")
	}
	o := intake.RefundOrder{Envelope: r.envelope(payee), SharedKey: true, Of: original.key.Key, Original: paid.Payment}
	o.ReturnFees = wanted.ReturnFees
	if wanted.Amount != "" {
		part, err := parseAmount(wanted.Amount)
		if err != nil {
			return fmt.Errorf("refund: %w", err)
		}
		o.Amount = new(payment.Wire(part))
	}
	r.record(r.hub.orders.SubmitRefund(ctx, o))
	return nil
}

func (r *run) nextName() string { return "payment-" + strconv.Itoa(len(r.orders)+1) }

func (r *run) envelope(caller tenant.Tenant) intake.Envelope {
	return intake.Envelope{Tenant: caller, Key: r.nextName(), Content: []byte("{}"), CreatedBy: defaultCaller, Entrance: contract.EntranceAPI}
}

func (r *run) record(accepted intake.Accepted, rejection error) {
	o := order{key: accepted.Key, name: r.nextName()}
	if rejection != nil {
		o.rejection = rejection.Error()
	}
	r.orders = append(r.orders, o)
}
