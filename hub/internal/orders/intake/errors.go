package intake

import (
	"cmp"
	"fmt"
	"slices"
)

// Besides the errors of this file, a method of [Service] returns sdk.ErrKeyReused if the key belongs to another request, and a
// *hooks.BindingError if a flow or a hook is not deployed. After any other error the outcome may be unknown, so the request is repeated.

// Field names a part of an order. An entrance has its own name for each constant, and shows any other value as it is.
type Field string

// The fields of an order.
const (
	FieldPayer            Field = "payer"
	FieldPayerType        Field = "payer.type"
	FieldPayerID          Field = "payer.id"
	FieldPayerSubID       Field = "payer.subId"
	FieldPayerInstitution Field = "payer.institution"
	FieldPayerName        Field = "payer.name"
	FieldPayerBankCode    Field = "payer.bankCode"
	FieldPayerAddress     Field = "payer.address"
	FieldPayee            Field = "payee"
	FieldPayeeType        Field = "payee.type"
	FieldPayeeID          Field = "payee.id"
	FieldPayeeSubID       Field = "payee.subId"
	FieldPayeeInstitution Field = "payee.institution"
	FieldPayeeName        Field = "payee.name"
	FieldPayeeBankCode    Field = "payee.bankCode"
	FieldPayeeAddress     Field = "payee.address"
	FieldAmount           Field = "amount"
	FieldCurrency         Field = "currency"
	FieldPayerCurrency    Field = "payerCurrency"
	FieldAuthentication   Field = "authenticationType"
	FieldDescription      Field = "description"
	FieldConfirm          Field = "confirm"
	FieldExecuteAt        Field = "executeAt"
	FieldExpiresAt        Field = "expiresAt"
	FieldStartBy          Field = "startBy"
	FieldVia              Field = "via"
	FieldCallback         Field = "callback"
	FieldProgram          Field = "program"
	FieldRegistrar        Field = "registeringInstitution"
)

// Fault is the kind of a [Violation].
type Fault int

// The faults.
const (
	Malformed Fault = iota
	Missing
	NotPositive
	SameParties
	Expired
	// WrongPayerInstitution and WrongPayeeInstitution mean that the order contradicts its caller or itself.
	WrongPayerInstitution
	WrongPayeeInstitution
	// Unroutable means that neither a tenant nor a rail can pay the payee.
	Unroutable
	// Unreadable is a syntax error of a body or a file, and Duplicate an id that another row of a batch has.
	Unreadable
	Duplicate
)

// Violation is a validation error of one field.
type Violation struct {
	Field Field
	Fault Fault

	format string
	args   []any
}

// Problem continues a sentence that begins with the field's name. name returns the entrance's name for a field that the text mentions.
func (v Violation) Problem(name func(Field) string) string {
	args := slices.Clone(v.args)
	for i, arg := range args {
		if field, ok := arg.(Field); ok {
			args[i] = name(field)
		}
	}
	return fmt.Sprintf(v.format, args...)
}

// Violations collects all validation errors of an order, so that its caller can correct them at once.
type Violations []Violation

// Add adds a violation. An argument of type [Field] gets the entrance's name.
func (v *Violations) Add(fault Fault, field Field, format string, args ...any) {
	*v = append(*v, Violation{Field: field, Fault: fault, format: format, args: args})
}

// Err returns an [*InvalidError], or nil if there is no violation.
func (v Violations) Err() error {
	if len(v) == 0 {
		return nil
	}
	return &InvalidError{v}
}

func invalid(fault Fault, field Field, format string, args ...any) error {
	return Violations{{Field: field, Fault: fault, format: format, args: args}}.Err()
}

// InvalidError means that an order is rejected for its content.
type InvalidError struct{ Violations Violations }

// Error implements error.
func (e *InvalidError) Error() string {
	first := e.Violations[0]
	return string(first.Field) + " " + first.Problem(func(f Field) string { return string(f) })
}

// ForbiddenError means that the caller is limited to other accounts.
type ForbiddenError struct {
	Field Field
	// Problem continues a sentence that begins with the field. It is empty if the field is a party.
	Problem string
}

// Error implements error.
func (e *ForbiddenError) Error() string {
	return string(e.Field) + " " + cmp.Or(e.Problem, "is not one of the caller's accounts")
}

// ConflictError means that an order contradicts an earlier payment.
type ConflictError struct {
	Field  Field
	Reason string
	// ID is that of the earlier payment, and may be empty.
	ID string
	// Cause is sdk.ErrKeyReused if the earlier payment has taken the order's place.
	Cause error
}

// Error implements error.
func (e *ConflictError) Error() string { return e.Reason }

// Unwrap returns the cause.
func (e *ConflictError) Unwrap() error { return e.Cause }

// UnsupportedError means that the tenant's configuration cannot serve an order.
type UnsupportedError struct {
	Reason string
	// Field is the cause, and Instead could have named a rail for the order. Each may be empty.
	Field, Instead Field
}

// Error implements error.
func (e *UnsupportedError) Error() string { return e.Reason }

// UnavailableError means that a payment was not started for now: its place is down, a restore is not recovered, or the settings may
// be outdated.
type UnavailableError struct{ Cause error }

// Error implements error.
func (e *UnavailableError) Error() string { return e.Cause.Error() }

// Unwrap returns the cause.
func (e *UnavailableError) Unwrap() error { return e.Cause }
