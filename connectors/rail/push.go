package rail

import (
	"context"
	"errors"

	"github.com/payhub/payhub/flows/contract/money"
)

// PushHub takes the results that a provider sends to one fixed address. The [Hub] that payhub gives to a [Listener] is always one.
type PushHub interface {
	Hub
	// Push stores a result durably. One that fits no operation goes to an operator. Acknowledge the provider only if it returns nil.
	Push(ctx context.Context, push Push) error
}

// Push is news about an operation, from a rail that has authenticated its provider.
type Push struct {
	// Reference is the operation's, or its [ShortReference]. If it is empty, the result's ProviderReference finds the operation.
	Reference string
	// Result is used in place of a query, as that of a [CallbackReader] is. Unknown and Pending make payhub query.
	Result Result
	// Amount goes with Done, and is what the provider has moved. It is nil if the provider does not say.
	Amount *money.Amount
	// ReturnedInFull goes with Returned, in place of the return's amount.
	ReturnedInFull bool
	// Payee goes with Done in a [Response], and is the account that the provider says it has paid. It may be empty.
	Payee string
	// Implied goes with Done in a [Response], if the member has that status only as a part of the whole. It then pays no member that
	// was ever rejected or put in doubt.
	Implied bool
}

// Validate returns an error if payhub cannot use the push.
func (p Push) Validate() error {
	const maxReference = 128
	switch {
	case p.Reference == "" && p.Result.ProviderReference == "":
		return errors.New("reference and providerReference are both missing")
	case max(len(p.Reference), len(p.Result.ProviderReference)) > maxReference:
		return errors.New("reference and providerReference must have at most 128 bytes")
	case p.Result.State == None, p.Result.State == NotSent:
		return errors.New("the state " + p.Result.State.String() + " cannot be pushed")
	}
	return nil
}

// Names reports whether the push is about an operation.
func (p Push) Names(op Operation) bool {
	if p.Reference != "" {
		return ExpandReference(p.Reference) == op.Reference
	}
	return op.ProviderReference != "" && op.ProviderReference == p.Result.ProviderReference
}

// ResultFor compares the push with its operation, whose amount a rail without a database does not know.
func (p Push) ResultFor(op Operation) Result {
	result := p.Result
	if result.State == Done && p.Amount != nil && *p.Amount != op.Amount {
		return Executed(op, result.ProviderReference, *p.Amount)
	}
	if result.State == Returned && p.ReturnedInFull {
		var whole Return
		if result.Return != nil {
			whole = *result.Return
		}
		whole.Amount = op.Amount
		result.Return = &whole
	}
	return result
}
