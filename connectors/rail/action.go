package rail

import (
	"context"
	"errors"
	"net/url"
)

// Action is what the payer of a pending collection has to do. The zero value is nothing.
//
// The payment's caller sees it until the collection ends, a query returns one of another type, or [Authorizer.Authorize] replaces it.
type Action struct {
	Type ActionType
	// URL goes with ActionRedirect.
	URL string
	// Message is an optional text for the payer.
	Message string
}

// ActionType is the kind of an [Action].
type ActionType string

// The types of actions.
const (
	ActionRedirect ActionType = "redirect" // the payer opens the provider's page
	ActionOTP      ActionType = "otp"      // the payer gives the caller a one-time password; the rail must be an [Authorizer]
)

// Validate returns an error if the action must not be shown to a caller.
func (a Action) Validate() error {
	const maxURL = 2048
	if a.Type != ActionRedirect {
		if a.URL != "" || a.Type != ActionOTP && a != (Action{}) {
			return errors.New("the action is neither a redirect nor a one-time password")
		}
		return nil
	}
	address, err := url.Parse(a.URL)
	isWeb := err == nil && address.Host != "" && (address.Scheme == "https" || address.Scheme == "http")
	if !isWeb || len(a.URL) > maxURL {
		return errors.New("the redirect is not an http or https address of at most 2,048 bytes")
	}
	return nil
}

// Authorizer is a Rail that returns [ActionOTP].
type Authorizer interface {
	// Authorize gives the provider the payer's one-time password, which payhub never stores. If the payer may try again, it returns
	// Pending with ActionOTP. Rejected ends the collection.
	Authorize(ctx context.Context, op Operation, otp string) Result
}
