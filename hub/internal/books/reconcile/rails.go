package reconcile

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/books/statement"
)

// StatementRail is a rail that has a statement if its capabilities say so.
type StatementRail interface {
	rail.StatementReader
	Capabilities(ctx context.Context) (rail.Capabilities, error)
}

const (
	capabilitiesTimeout = 10 * time.Second
	statementTimeout    = 10 * time.Minute
)

func offersStatement(ctx context.Context, on StatementRail) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, capabilitiesTimeout)
	defer cancel()
	can, err := on.Capabilities(ctx)
	return can.Statement, err
}

// railsWithStatements returns the rails that offer a statement. An error about one rail leaves the others in the list.
func (s *Service) railsWithStatements(ctx context.Context, tenant string) (ids []string, _ error) {
	var errs []error
	rails := s.Tenants[tenant].Statements
	for _, id := range slices.Sorted(maps.Keys(rails)) {
		offers, err := offersStatement(ctx, rails[id])
		if offers && err == nil {
			ids = append(ids, id)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("the rail %s of %s: %w", id, tenant, err))
		}
	}
	return ids, errors.Join(errs...)
}

// readStatement visits the rows of the run's file, or else those of its rail.
func readStatement(
	ctx context.Context, r *run, file []byte, o statement.Options, visit func(statement.Row) error,
) (statement.Summary, error) {
	if r.rail == nil {
		return statement.Read(file, o, visit)
	}
	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()
	offers, err := offersStatement(ctx, r.rail)
	if err == nil && !offers {
		err = errors.New("it offers none, so give it as a file")
	}
	var read rail.Statement
	if err == nil {
		read, err = r.rail.Statement(ctx, r.day.from, r.day.to)
	}
	if err != nil {
		return statement.Summary{}, fmt.Errorf("the statement of the rail %s: %w", r.options.Rail, err)
	}
	return statement.ReadRail(read, r.date, visit)
}
