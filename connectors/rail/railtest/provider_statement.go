package railtest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/faultproxy"
)

var longStatementRule = rule{
	"a statement longer than a page is complete",
	"return next until the provider's last page, and report an error for a page that cannot be read", longStatement,
}

var rejectedRowRule = rule{
	"a rejected operation moves nothing on the statement", "leave failed attempts out, or list the reversal of each too", rejectedRow,
}

func rejectedRow(ctx context.Context, t trial) error {
	reader, reads := t.Rail.(rail.StatementReader)
	if !reads || !t.can.Statement {
		return noStatement
	}
	if t.Rejected.ID == "" {
		return noParty("--rejected-party")
	}
	op := t.operation(t.Rejected)
	result, err := t.settle(ctx, op, t.send(ctx, op))
	if err := cmp.Or(err, expect("the operation for "+t.Rejected.ID, result, rail.Rejected)); err != nil {
		return err
	}
	statement, err := reader.Statement(ctx, op.SentAt.Add(-clockSkew), time.Now().Add(clockSkew))
	net := money.Amount{Currency: op.Amount.Currency}
	for _, m := range statement.Movements {
		isAboutIt := m.Original != "" && (rail.ExpandReference(m.Original) == op.Reference || m.Original == result.ProviderReference)
		if isPaymentOf(m, op.Reference, result.ProviderReference) || isAboutIt && m.Kind == rail.MovementReversal {
			net.Minor += m.Amount.Minor
		}
	}
	if net.Minor != 0 {
		return fmt.Errorf("the statement has %s for an operation that was rejected", net)
	}
	return err
}

func longStatement(ctx context.Context, t trial) error {
	reader, reads := t.Rail.(rail.StatementReader)
	if !reads || !t.can.Statement {
		return noStatement
	}
	if err := t.needsProxy(t.Paid, "--party"); err != nil {
		return err
	}
	from := time.Now().Add(-clockSkew)
	if len(t.Provider.During(faultproxy.Plan{}, func() { _, _ = reader.Statement(ctx, from, time.Now()) })) == 0 {
		return errBypassed
	}
	paid, err := t.payMany(ctx, largeSize)
	if err != nil {
		return err
	}
	to := time.Now().Add(clockSkew)
	var statement rail.Statement
	read := func() { statement, err = reader.Statement(ctx, from, to) }
	if read(); err != nil {
		return err
	}
	if err := listsEachOnce(statement, paid); err != nil {
		return err
	}
	// payhub repeats the request for a page after a pause, so all faults would take too long.
	return t.sweep(faultproxy.WriteFaults[:1], true, read, func() error {
		if err != nil {
			return nil
		}
		return listsEachOnce(statement, paid)
	})
}

// payMany returns the operations with their receipts.
func (t trial) payMany(ctx context.Context, count int) ([]rail.Operation, error) {
	t.record = nil // The calls overlap, so the statement alone judges them.
	paid := make([]rail.Operation, count)
	var payments errgroup.Group
	payments.SetLimit(16)
	for i := range paid {
		payments.Go(func() error {
			op, done, err := t.pay(ctx)
			op.ProviderReference = done.ProviderReference
			paid[i] = op
			return err
		})
	}
	return paid, payments.Wait()
}

func listsEachOnce(statement rail.Statement, paid []rail.Operation) error {
	wrong := 0
	for _, op := range paid {
		others := func(m rail.Movement) bool { return !isPaymentOf(m, op.Reference, op.ProviderReference) }
		if len(slices.DeleteFunc(slices.Clone(statement.Movements), others)) != 1 {
			wrong++
		}
	}
	if wrong > 0 {
		return fmt.Errorf("the statement lacks or repeats %d of %d operations", wrong, len(paid))
	}
	return nil
}
