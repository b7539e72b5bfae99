package mojaloop

import (
	"context"
	"errors"
	"slices"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
)

// staleKeyReasons are the failures that a sender's new key would explain.
var staleKeyReasons = []jws.Reason{jws.UnknownSource, jws.InvalidAlgorithm, jws.InvalidSignature}

// verifyWithFreshKeys calls verify, and once more with refreshed keys if the sender may have rotated its key.
func verifyWithFreshKeys(ctx context.Context, s *Server, verify func() error) *fspiop.Error {
	err := verify()
	var failure *jws.Error
	if s.RefreshKeys != nil && errors.As(err, &failure) && slices.Contains(staleKeyReasons, failure.Reason) {
		if s.RefreshKeys(ctx) != nil {
			return fspiop.NewError(fspiop.CodeServiceUnavailable, "the sender's current key cannot be read")
		}
		err = verify()
	}
	if err != nil {
		return jws.AsProblem(err)
	}
	return nil
}
