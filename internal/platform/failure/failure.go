package failure

import "errors"

// failure is an error that is ready to print, as `what: why (hint)`.
type failure struct {
	text  string
	usage bool
}

// Error implements error.
func (f *failure) Error() string { return f.text }

func failed(what, why, hint string) error { return newFailure(what, why, hint, false) }

// usage is a failure that a setting or flag causes.
func usage(what, why, hint string) error { return newFailure(what, why, hint, true) }

func newFailure(what, why, hint string, usage bool) error {
	if hint != "" {
		why += " (" + hint + ")"
	}
	return &failure{what + ": " + why, usage}
}

// startFailure returns the failure within err, or makes err one. It returns nil for nil.
func startFailure(err error) error {
	var known *failure
	switch {
	case err == nil:
		return nil
	case errors.As(err, &known):
		return known
	}
	return failed("start", err.Error(), "")
}

// IsUsage reports whether a wrong setting or flag caused err.
func IsUsage(err error) bool {
	var f *failure
	return errors.As(err, &f) && f.usage
}

// Innermost returns the cause at the end of a chain of errors.
func Innermost(err error) error {
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return err
}
