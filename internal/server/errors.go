package server

import (
	"errors"
	"fmt"
)

// UsageError reports a wrong setting or flag, as opposed to a start that was tried and failed.
type UsageError struct{ error }

// failure is an error that is ready to print.
type failure struct{ error }

func failed(what, why, hint string) error {
	if hint != "" {
		why += " (" + hint + ")"
	}
	return &failure{fmt.Errorf("%s: %s", what, why)}
}

func usage(what, why, hint string) error { return UsageError{failed(what, why, hint)} }

// Innermost returns the cause at the end of a chain of errors.
func Innermost(err error) error {
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return err
}
