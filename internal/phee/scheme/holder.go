package scheme

import (
	"context"
	"errors"
	"strings"

	adapter "github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/internal/phee/mojaloop"
	"github.com/payhub/payhub/internal/phee/shape"
)

// checkPayeeDFSP refuses a quote whose lookup has taken the response to another lookup of the same identifier.
func (s *Scheme) checkPayeeDFSP(ctx context.Context, p *adapter.Participant, r mojaloop.QuoteRequest) error {
	wanted := r.Payee.FSP
	if wanted == "" {
		found := r.Payee
		found.FSP = r.To
		holder, err := p.ConfirmHolder(ctx, s.engine, found, r.InstanceKey)
		if err != nil {
			return err
		}
		if holder.Outcome == "" {
			return errors.New("the scheme's oracle has not confirmed the payee's DFSP yet")
		}
		wanted = holder.FSP
	}
	if strings.EqualFold(wanted, r.To) {
		return nil
	}
	const partyNotFound = "3204"
	return &mojaloop.Refusal{Information: shape.ErrorOf(partyNotFound, "the response to the lookup is from another DFSP than the payee's")}
}
