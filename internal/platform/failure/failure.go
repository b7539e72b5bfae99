// Package failure has the errors that end a command. They are ready to print, as `what: why (hint)`.
package failure

import "errors"

type failure struct {
	text    string
	isUsage bool
}

// Error implements error.
func (f *failure) Error() string { return f.text }

// New returns a failure. The hint may be empty.
func New(what, why, hint string) error { return newFailure(what, why, hint, false) }

// Usage returns a failure that a setting or flag causes.
func Usage(what, why, hint string) error { return newFailure(what, why, hint, true) }

func newFailure(what, why, hint string, isUsage bool) error {
	if hint != "" {
		why += " (" + hint + ")"
	}
	return &failure{what + ": " + why, isUsage}
}

// AtStart returns the failure within err, or makes err one of a node's start. It returns nil for nil.
func AtStart(err error) error {
	if err == nil {
		return nil
	}
	if known, is := errors.AsType[*failure](err); is {
		return known
	}
	return New("start", err.Error(), "")
}

// IsUsage reports whether a wrong setting or flag caused err.
func IsUsage(err error) bool {
	f, is := errors.AsType[*failure](err)
	return is && f.isUsage
}

// Innermost returns the cause at the end of a chain of errors.
func Innermost(err error) error {
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return err
}
