package batch

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
)

// entrySuperseded, followed by a row number, names the entry of a batch's journal that keeps a row from being sent. The row repeats
// a failed row of another batch, and that one has succeeded late.
const entrySuperseded = "superseded "

type supersession struct {
	TransactionID string `json:"transactionId"`
}

// supersededRows returns the id of the late payment for each row that a batch's journal marks.
func supersededRows(batch sdk.InstanceView) (map[int]string, error) {
	rows := map[int]string{}
	for _, e := range batch.Journal {
		number, marked := strings.CutPrefix(e.Name, entrySuperseded)
		if !marked {
			continue
		}
		var by supersession
		row, err := strconv.Atoi(number)
		if err = errors.Join(err, json.Unmarshal(e.Variables, &by)); err != nil {
			return nil, err
		}
		rows[row] = by.TransactionID
	}
	return rows, nil
}

// repeats are the rows of one batch that equal a row of another. The zero value is none.
type repeats struct {
	batch string
	rows  []int
}

// supersede marks one of the rows for a payment that has succeeded late. It takes the last, which is the least likely to have been sent.
// It is idempotent.
func (r repeats) supersede(ctx context.Context, engine Engine, late sdk.OnceKey) error {
	for _, row := range slices.Backward(r.rows) {
		view, err := engine.Lookup(ctx, batchKey(late.Tenant, r.batch))
		if errors.Is(err, sdk.ErrNotFound) { // its approval was interrupted, and compares the rows again when it is repeated
			return nil
		}
		if err != nil || view.Ended || len(view.Journal) == 0 {
			return err
		}
		marked, err := supersededRows(view)
		if err != nil || slices.Contains(slices.Collect(maps.Values(marked)), late.Key) {
			return err
		}
		entry := sdk.Append{Instance: view.Key, Name: entrySuperseded + strconv.Itoa(row), Variables: supersession{late.Key}, Unique: true}
		if _, appended, err := engine.AppendJournal(ctx, entry); err != nil || appended {
			return err
		}
	}
	return nil
}
