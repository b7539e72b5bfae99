package consent

import (
	"context"
	"encoding/json"
	"errors"
	"regexp"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// ByPassword is the authentication type of a request to pay whose payer consents by a one-time password at the payee's device.
const ByPassword = "OTP"

// The payer's responses to a prompt for the password, as FSPIOP names them.
const (
	Entered  = "ENTERED"
	Rejected = "REJECTED"
	Resend   = "RESEND"
)

// PasswordForm matches the one-time passwords that FSPIOP can carry.
var PasswordForm = regexp.MustCompile(`^[0-9]{3,10}$`)

// ErrNoPrompt means that the payer's institution does not wait for a password.
var ErrNoPrompt = errors.New("the payer's institution is not requesting a one-time password now: the state of the request shows when it is")

// PasswordEngine is the part of *sdk.Client that prompts need.
type PasswordEngine interface {
	Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error)
	PublishWithOutcome(ctx context.Context, message sdk.Message) (sdk.PublishOutcome, error)
}

// OpenPrompt returns the prompt for a password that a payee's request to pay waits with; nil if there is none.
func OpenPrompt(ctx context.Context, engine PasswordEngine, key sdk.OnceKey, request sdk.InstanceView) (*contract.PasswordQuestion, error) {
	var variables struct {
		Type string `json:"authenticationType"`
	}
	if request.Ended || json.Unmarshal(request.Variables, &variables) != nil || variables.Type != ByPassword {
		return nil, nil
	}
	var last *contract.PasswordQuestion
	for n := 0; ; n++ {
		nth := sdk.OnceKey{Tenant: key.Tenant, API: contract.APISchemeAuthorizations, Key: contract.AuthorizationKey(key.Key, n)}
		view, err := engine.Lookup(ctx, nth)
		if errors.Is(err, sdk.ErrNotFound) {
			return last, nil
		}
		if err != nil {
			return nil, err
		}
		var prompt struct {
			Body contract.PasswordQuestion `json:"body"`
		}
		if last = nil; !view.Ended && !contract.PasswordEntered(view.Variables) && json.Unmarshal(view.Variables, &prompt) == nil {
			last = &prompt.Body
		}
	}
}

// RespondToPrompt passes the payer's response from the payee's device to the payer's institution. It may return [ErrNoPrompt].
func RespondToPrompt(ctx context.Context, engine PasswordEngine, request sdk.OnceKey, entry contract.PasswordEntry) error {
	published, err := engine.PublishWithOutcome(ctx, sdk.Message{
		Name: contract.MessagePasswordEntry, CorrelationKey: contract.SchemeKey(request.Tenant, request.Key),
		Variables: contract.PasswordEntryMessage{Entry: entry},
	})
	if err == nil && published.Outcome != sdk.Correlated {
		return ErrNoPrompt
	}
	return err
}
