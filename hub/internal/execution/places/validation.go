package places

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	railhttp "github.com/payhub/payhub/connectors/rail/http"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/admitted"
	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/platform/httpguard"
)

// ValidationsPath begins the path on which an adapter validates an incoming payment. The tenant's id and the rail's follow.
const ValidationsPath = "/rails/validations/"

// validationTimeout bounds an adapter's validation, for which a customer waits.
const validationTimeout = 10 * time.Second

// Validator checks an incoming payment before the provider takes the customer's money. It stores nothing.
type Validator struct {
	Collections Collections
	// Internal reports whether an account is one of the tenant's own, which takes no deposits. It may be nil.
	Internal func(tenant, account string) bool
	// System returns the reads of a tenant's account systems, or an error if this node cannot call them.
	System func(tenant string) (ams.System, error)
	// Admits reports whether the tenant's hooks would let the payment reach an account. It may be nil.
	Admits func(ctx context.Context, on *Configured, in rail.Incoming, system ams.System, payee ams.Party) (bool, error)
	// TransactionID returns the id that the payment will have once it is reported.
	TransactionID func(ctx context.Context, on *Configured, in rail.Incoming) (string, error)
}

// Validation is the contract's ValidationResult.
type Validation struct {
	Valid  bool          `json:"valid"`
	Name   string        `json:"name,omitempty"`
	Code   contract.Code `json:"code,omitempty"`
	Reason string        `json:"reason,omitempty"`
}

// Validate returns an error if it is not known whether the account can be credited. The payment's reference may be empty, and its amount
// is zero if the customer has not named one yet.
func (v Validator) Validate(ctx context.Context, on *Configured, in rail.Incoming) (Validation, error) {
	collection, _, err := v.Collections.Find(ctx, on.Place, in)
	if err != nil {
		return Validation{}, err
	}
	if collection != nil { // Its lookup has validated the account.
		return Validation{Valid: true, Name: payment.Describe(collection).Payee.Name}, nil
	}
	system, err := v.System(on.Place.Tenant)
	if err != nil {
		return Validation{}, err
	}
	about := admitted.Payment{Unpriced: !in.Amount.IsPositive()}
	if in.ProviderReference != "" {
		if about.TransactionID, err = v.TransactionID(ctx, on, in); err != nil {
			return Validation{}, err
		}
	}
	ctx = ams.WithInstruction(admitted.WithPayment(ctx, about), contract.Instruction{
		Kind: string(payment.KindIncoming), Description: in.Description,
		Payer: contract.PartyDetails{Party: in.Payer, Name: in.PayerName, BankCode: in.PayerBankCode},
		Payee: contract.PartyDetails{Party: contract.Party{Type: "ACCOUNT_ID", ID: in.Account}},
	})
	outcome := v.validatePayee(ctx, system, on, in)
	if rejection, rejected := outcome.Rejection(); rejected {
		return Validation{Code: contract.Code(rejection.Code), Reason: amscall.Reason(rejection)}, nil
	}
	holder, found := outcome.Value()
	if !found {
		return Validation{}, outcome.Err()
	}
	if v.Admits != nil {
		if admits, err := v.Admits(ctx, on, in, system, holder); !admits { // The sender must not learn that it is on a list.
			return Validation{Code: contract.CodePayeeRejected, Reason: "the payee's institution does not accept the payment"}, err
		}
	}
	return Validation{Valid: true, Name: holder.Name}, nil
}

func (v Validator) validatePayee(ctx context.Context, system ams.System, on *Configured, in rail.Incoming) ams.Outcome[ams.Party] {
	account, party := on.Payee(ctx, in)
	if party.ID != "" {
		outcome := amscall.FindParty(ctx, system, party)
		found, ok := outcome.Value()
		if !ok {
			return outcome
		}
		account = string(found.Account)
	}
	if v.Internal != nil && v.Internal(on.Place.Tenant, account) {
		return ams.Rejected[ams.Party](ams.CodeAccountNotFound, "the account takes no deposits")
	}
	request := ams.ValidateRequest{Account: ams.Account(AsTyped(account)), Direction: ams.DirectionCredit, Amount: in.Amount}
	request.Amount.Minor = max(request.Amount.Minor, 1) // An account system validates only a positive amount.
	return system.Validate(ctx, request)
}

// ServeValidations adds the route of validations to a mux. It needs one of a rail's keys, because it returns customers' names.
func (s Set) ServeValidations(mux *http.ServeMux, v Validator) {
	mux.HandleFunc(http.MethodPost+" "+ValidationsPath+"{tenant}/{rail}", func(w http.ResponseWriter, r *http.Request) {
		on := s.authenticate(w, r)
		if on == nil {
			return
		}
		body, unread := io.ReadAll(http.MaxBytesReader(w, r.Body, maxCallbackBytes))
		in, malformed := railhttp.ReadValidation(body)
		if err := cmp.Or(unread, malformed); err != nil {
			rejectInvalid(w, r, body, err)
			return
		}
		ctx, cancel := context.WithTimeout(r.Context(), validationTimeout)
		defer cancel()
		result, err := v.Validate(ctx, on, in)
		if err != nil {
			on.Log.Warn("an incoming payment cannot be validated", "error", err)
			httpguard.Reject(w, http.StatusServiceUnavailable, whyUnchecked(err))
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(result) // The caller is gone if this fails.
	})
}

// ErrNoSystems is the error of [Validator.System] on a node that calls no account systems.
var ErrNoSystems = errors.New("this node lacks the role connectors")

// whyUnchecked leaves out any other cause, which may name an internal address.
func whyUnchecked(err error) string {
	const text = "the account cannot be checked now"
	if errors.Is(err, ErrNoSystems) {
		return fmt.Sprintf("%s: %v", text, ErrNoSystems)
	}
	return text
}
