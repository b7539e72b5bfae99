package ops

import (
	"context"
	"errors"
	"fmt"
	"strings"
)

// ErrAmbiguous means that an id names several payments.
var ErrAmbiguous = errors.New("several payments have this id")

// NamedTransfer is [Store.Transfer] for an id that a user has given. Another system has chosen the id of an imported payment, so several
// tenants may have it. The error is then [ErrAmbiguous], and has the key of each instance.
func (s *Store) NamedTransfer(ctx context.Context, id string) (Transfer, error) {
	t, err := s.Transfer(ctx, id)
	if err != nil || !t.Imported || t.TransactionID != id {
		return t, err
	}
	all, err := s.TransfersByID(ctx, id)
	if err != nil || len(all) < 2 {
		return t, err
	}
	keys := make([]string, len(all))
	for i, other := range all {
		keys[i] = fmt.Sprintf("%d at %s", other.InstanceKey, other.Tenant)
	}
	return Transfer{}, fmt.Errorf("%w: %s", ErrAmbiguous, strings.Join(keys, ", "))
}
