package imported

import (
	"context"

	"golang.org/x/sync/errgroup"

	"github.com/payhub/payhub/flows/contract"
)

// Report is the hub's response to a [Part].
type Report struct {
	Changes    []Change    `json:"changes,omitempty"`
	Duplicates []Duplicate `json:"duplicates,omitempty"`
	// Unchecked is true if the operations store has failed, so the duplicates are unknown.
	Unchecked bool `json:"unchecked,omitempty"`
}

// Duplicate is an imported row whose request id payhub has used for a payment of its own.
type Duplicate struct {
	TransactionID string `json:"transactionId"`
	RequestID     string `json:"clientCorrelationId"`
	PaymentID     string `json:"paymentId"`
	PaymentState  string `json:"paymentState"`
}

// Change is a row whose state differs from that of the payment with its id.
type Change struct {
	TransactionID string         `json:"transactionId"`
	From          contract.State `json:"from"`
	To            contract.State `json:"to"`
	// Applied is false if the payment keeps its state.
	Applied bool `json:"applied"`
}

// changesBy returns the changes by the rows of one payment, and the index of the row that it ends with; -1 if it stays as it is.
// Only a correction changes a final state, or the other cells of a row.
func changesBy(rows []Row, stored contract.State, correct bool) (changes []Change, last int) {
	last = -1
	for i, r := range rows {
		applies := correct || r.State != stored && !stored.Final()
		if r.State != stored {
			changes = append(changes, Change{r.TransactionID, stored, r.State, applies})
		}
		if applies {
			stored, last = r.State, i
		}
	}
	return changes, last
}

// byPayment groups rows by their transaction ids, in the order of the first ones.
func byPayment(rows []Row) (groups [][]Row) {
	at := map[string]int{}
	for _, r := range rows {
		i, isKnown := at[r.TransactionID]
		if !isKnown {
			i, at[r.TransactionID], groups = len(groups), len(groups), append(groups, nil)
		}
		groups[i] = append(groups[i], r)
	}
	return groups
}

// concurrentCalls lets the rows of a part share the log's commits, and leaves room for the commands of payments.
const concurrentCalls = 128

// forEach calls the engine for each item, and returns the results in order.
func forEach[V, T any](ctx context.Context, items []V, call func(context.Context, V) (T, error)) ([]T, error) {
	results := make([]T, len(items))
	calls, ctx := errgroup.WithContext(ctx)
	calls.SetLimit(concurrentCalls)
	for i, item := range items {
		calls.Go(func() (err error) {
			results[i], err = call(ctx, item)
			return err
		})
	}
	return results, calls.Wait()
}
