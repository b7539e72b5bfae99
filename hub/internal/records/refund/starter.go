package refund

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
)

type starterKey struct{}

// WithStarter names the instance that starts the payment of what [Book.Reserve] reserves, such as an operator's action. If that is
// cancelled in between, the money is free again.
func WithStarter(ctx context.Context, starter sdk.OnceKey) context.Context {
	return context.WithValue(ctx, starterKey{}, starter)
}

// noteStarter has the entries of a reservation name the context's starter, if it has one.
func (b *Book) noteStarter(ctx context.Context, id string) {
	if starter, isNamed := ctx.Value(starterKey{}).(sdk.OnceKey); isNamed {
		b.starters = map[string]*sdk.OnceKey{id: &starter}
	}
}

// hasLostStarter reports whether nothing can start the payment of a reservation any more, which is stored nowhere. Only the operations
// store can tell such a payment from one that has expired.
func (s *Service) hasLostStarter(ctx context.Context, b *Book, r reservation) (bool, error) {
	if !s.archive.Keeps(r.at) {
		return false, nil
	}
	if r.Starter == nil {
		return s.hasLostUnnamedStarter(ctx, b, r)
	}
	view, err := s.engine.Lookup(ctx, *r.Starter)
	if errors.Is(err, sdk.ErrNotFound) { // It has ended so long ago that it has expired.
		return true, nil
	}
	return err == nil && view.Ended && s.now().Sub(view.EndedAt) > cancelGrace, err
}
