package v1

import (
	"cmp"
	"encoding/json"
	"errors"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/directory"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/platform/httpguard"
)

// PaymentRequest is the body of POST /v1/payments.
type PaymentRequest struct {
	public.Order
	Confirm bool `json:"confirm,omitempty"`
	// Kind is empty, or a collection.
	Kind payment.InstructionKind `json:"kind,omitempty"`
	Programme
	// These are for a Mojaloop scheme.
	PayerCurrency      string `json:"payerCurrency,omitempty"`
	AmountType         string `json:"amountType,omitempty"`
	AuthenticationType string `json:"authenticationType,omitempty"`
}

// RefundRequest is the body of POST /v1/payments/{id}/refunds.
type RefundRequest struct {
	Amount      string            `json:"amount,omitempty"`
	ReturnFees  bool              `json:"returnFees,omitempty"`
	Description string            `json:"description,omitempty"`
	Reference   string            `json:"reference,omitempty"`
	Metadata    map[string]string `json:"metadata,omitempty"`
}

// BatchRequest is the body of POST /v1/batches.
type BatchRequest struct {
	Payments  []public.Order    `json:"payments"`
	Purpose   string            `json:"purpose"`
	ExecuteAt time.Time         `json:"executeAt"`
	Metadata  map[string]string `json:"metadata,omitempty"`
	Programme
}

// Instruction returns the instruction of the order.
func (o PaymentRequest) Instruction() payment.Instruction {
	return payment.Instruction{
		From: o.From.Profile(), To: o.To.Profile(), Description: o.Description, Purpose: o.Purpose, Attributes: o.Attributes,
		ExecuteAt: millis(o.ExecuteAt), ExpiresAt: millis(o.ExpiresAt), Labels: payment.Labels{Reference: o.Reference, Metadata: o.Metadata},
	}
}

// millis returns a time in Unix milliseconds. Only an absent time is 0.
func millis(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return max(1, t.UnixMilli())
}

// envelopeOf returns the envelope of a request with its decoded body.
func envelopeOf(r *rest.Request, body any) (intake.Envelope, error) {
	key, err := r.IdempotencyKey()
	if err != nil {
		return intake.Envelope{}, err
	}
	if r.Header.Get(headerCallback) != "" {
		return intake.Envelope{}, rest.Invalid(headerCallback, "belongs to /channel: register a webhook instead")
	}
	e := intake.Envelope{Tenant: r.Tenant, Accounts: r.Viewer.Accounts, Key: key, CreatedBy: auth.Origin(r.Context())}
	e.Entrance, e.RequestID = contract.EntranceAPI, httpguard.RequestID(r.Context())
	e.Trace, _ = trace.Parse(r.Header.Get(trace.Parent), r.Header.Get(trace.State))
	e.Content, err = json.Marshal(body)
	return e, err
}

const headerCallback = "X-CallbackURL"

// order returns the order of a request. Money from outside the tenant makes it a collection or a request to pay.
func (p PaymentRequest) order(e intake.Envelope, d directory.Directory) intake.Order {
	e.Program, e.Registrar = p.Program, p.Registrar
	o := intake.Order{
		Envelope: e, Kind: payment.KindTransfer, API: journal.APITransfer, SharedKey: true,
		Payer: p.From.Identifier(), Payee: p.To.Identifier(), Amount: contract.Amount{Value: p.Amount, Currency: p.Currency},
		Confirm: p.Confirm, Instruction: p.Instruction(), PayerCurrency: p.PayerCurrency, Authentication: p.AuthenticationType,
	}
	o.Details = intake.DetailsOf(o.Instruction)
	o.Details.AmountType = p.AmountType
	switch from := p.From.Institution; {
	case e.Tenant.HasRail(from):
		o.Kind, o.Via = payment.KindCollection, from
	case p.Kind == payment.KindCollection:
		o.Kind = payment.KindCollection
		o.RoutedRail, o.Rejection = routedRail(o)
	case from != "" && from != e.Tenant.ID:
		o.Kind, o.API = payment.KindRequest, journal.APIRequest
	}
	if p.AmountType != "" && (o.Kind != payment.KindTransfer || e.Tenant.Scheme != tenant.SchemeMojaloop) {
		o.Rejection = rest.Invalid("amountType", "is only for a payout over a Mojaloop scheme")
	}
	if p.ExpiresAt.UTC().Year() > 9999 {
		o.Rejection = rest.Invalid("expiresAt", "must be before the year 10000")
	}
	o.Rejection = cmp.Or(checkProgram(d, o.Program), checkPayer(d, o), o.Rejection)
	return o
}

// routedRail returns the rail of a collection that names none of the tenant's.
func routedRail(o intake.Order) (string, error) {
	if o.Payer.FSP != "" {
		return "", rest.Invalid("from.institution", "of a collection must be absent, or one of the rails %v", o.Tenant.RailIDs())
	}
	rail := intake.CollectionRail(o.Tenant, o.Payer, o.Amount.Currency, false)
	if rail == "" {
		return "", rest.Invalid("from.institution", "is required, because no route matches the payer; the rails are %v", o.Tenant.RailIDs())
	}
	return rail, nil
}

// checkPayer requires a payer, unless the account of the order's programme pays.
func checkPayer(d directory.Directory, o intake.Order) error {
	switch {
	case o.Program != "" && o.Kind != payment.KindTransfer:
		return rest.Invalid("program", "is only for a transfer or a payout")
	case o.Payer.ID != "":
		return nil
	case o.Program == "":
		return rest.Invalid("from", "is required")
	case d.LacksPayerOf(o.Program):
		return rest.Invalid("from", directory.NoPayer, o.Program)
	}
	return nil
}

func forbiddenAccount(field string) error {
	return rest.Errorf(rest.Forbidden, "%s is not one of the accounts that this key is limited to", field)
}

// fieldNames are the names in /v1 of the fields of an order.
var fieldNames = map[intake.Field]string{
	intake.FieldPayer: "from", intake.FieldPayerType: "from.type", intake.FieldPayerID: "from.id", intake.FieldPayerSubID: "from.subId",
	intake.FieldPayerInstitution: "from.institution", intake.FieldPayerName: "from.name", intake.FieldPayerBankCode: "from.bankCode",
	intake.FieldPayee: "to", intake.FieldPayeeType: "to.type", intake.FieldPayeeID: "to.id", intake.FieldPayeeSubID: "to.subId",
	intake.FieldPayeeInstitution: "to.institution", intake.FieldPayeeName: "to.name", intake.FieldPayeeBankCode: "to.bankCode",
	intake.FieldVia: "from.institution", intake.FieldPayerAddress: "from.address", intake.FieldPayeeAddress: "to.address",
}

func fieldName(f intake.Field) string { return cmp.Or(fieldNames[f], string(f)) }

// again ends the detail of a problem that a repeat may resolve.
const again = "; repeat the same request with the same Idempotency-Key"

// problemOf translates an error of package intake. It returns any other as it is, which makes it a 503.
func problemOf(err error) error {
	if invalid, ok := errors.AsType[*intake.InvalidError](err); ok {
		var all []rest.FieldError
		for _, v := range invalid.Violations {
			all = append(all, rest.FieldError{Field: fieldName(v.Field), Detail: fieldName(v.Field) + " " + v.Problem(fieldName)})
		}
		return rest.InvalidFields(all)
	}
	if forbidden, ok := errors.AsType[*intake.ForbiddenError](err); ok {
		if forbidden.Problem != "" {
			return rest.Errorf(rest.Forbidden, "%s %s", fieldName(forbidden.Field), forbidden.Problem)
		}
		return forbiddenAccount(fieldName(forbidden.Field))
	}
	var p *rest.Problem
	switch {
	case errors.Is(err, sdk.ErrKeyReused):
		p = rest.Errorf(rest.KeyReused, "the Idempotency-Key was used before for another request")
	case errors.As(err, new(*intake.ConflictError)):
		p = rest.Errorf(rest.NotRefundable, "%v", err)
	case errors.Is(err, sdk.ErrNotFound):
		p = rest.Errorf(rest.NotFound, "this tenant has no such payment")
	case errors.As(err, new(*intake.UnsupportedError)):
		p = rest.Errorf(rest.NotSupported, "%v", err)
	case errors.As(err, new(*hooks.BindingError)):
		p = rest.Errorf(rest.NotSupported, "%v; nothing was started (correct that, then repeat the request)", err)
	case errors.As(err, new(*intake.UnavailableError)):
		p = rest.Errorf(rest.Unavailable, "%v; nothing was started"+again, err)
		p.RetryAfter = 5 * time.Second
	case status.Code(err) == codes.ResourceExhausted:
		p = rest.Errorf(rest.TooManyRequests, "backpressure: the engine or a tenant's systems are overloaded, or a disk is full"+again)
	default:
		return err
	}
	p.Cause = err
	return p
}
