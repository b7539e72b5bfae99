package railtest

import (
	"context"
	"fmt"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
)

var referenceRule = rule{
	"similar references are different operations",
	"give the provider the whole reference, or shortReference, or a hash if that is too long. Never cut one", similarReferences,
}

// similarReferences finds a rail that keeps only the start or the end of a reference. Its provider would confuse two operations.
func similarReferences(ctx context.Context, t trial) error {
	first := t.operation(t.Paid)
	id, _, _ := strings.Cut(first.Reference, ":")
	otherEnd := altered(id) + ":collect"
	if t.kind == rail.Payout { // Two attempts at one payment differ only here.
		first.Reference, otherEnd = id+":payee-10:payout", id+":payee-11:payout"
	}
	otherStart := altered(id[:1]) + first.Reference[1:]
	_, paid, err := t.execute(ctx, first)
	if err != nil {
		return err
	}
	for _, reference := range []string{otherEnd, otherStart} {
		op := t.operation(t.Paid)
		op.Reference = reference
		if unsent := t.query(ctx, op); unsent.State == rail.Done {
			return fmt.Errorf("%s was never sent, and is done after %s was paid", reference, first.Reference)
		}
		_, result, err := t.execute(ctx, op)
		if err != nil {
			return fmt.Errorf("after %s was paid, %s: %w", first.Reference, reference, err)
		}
		if result.ProviderReference != "" && result.ProviderReference == paid.ProviderReference {
			return fmt.Errorf("%s and %s have the same receipt %s", first.Reference, reference, paid.ProviderReference)
		}
	}
	return nil
}
