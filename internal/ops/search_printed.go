package ops

import (
	"context"
	"slices"
	"strings"

	"github.com/payhub/payhub/internal/payment"
)

// printedNames are the further texts on the page of a payment, which may be nil. A description is personal data, as a name is.
func printedNames(p *payment.Payment) (names []string) {
	if p == nil {
		return nil
	}
	for _, l := range p.Legs {
		names = append(names, l.Account)
	}
	for _, r := range p.Returns {
		names = append(names, r.ID)
	}
	if words := foldName(p.Terms.Description); len(words) > 0 {
		names = append(names, holderName+strings.Join(words, " "))
	}
	return append(names, holderNames(p.Terms.From.Name, p.Terms.To.Name)...)
}

// Hit is a search result that has a page of its own.
type Hit struct {
	// Kind is the name of its list in the operations API.
	Kind string `json:"kind"`
	ID   string `json:"id"`
}

// searchOthers looks for ids, among the latest batches for the caller's key and the beginning of the file's name, and among the open
// breaks for the receipt of money that has not reached the hub.
func (s *Store) searchOthers(ctx context.Context, text string) (hits []Hit, err error) {
	var receipts condition
	receipts.among("lower(transaction_id)", append(receiptsIn(text), lowerASCII(text)))
	query := `SELECT 'batches', id FROM batches WHERE id = ?
		UNION SELECT 'batches', CASE id WHEN '' THEN correlation_id ELSE id END
			FROM (SELECT id, correlation_id, record FROM batches ORDER BY started_at DESC LIMIT 1000) AS latest
			WHERE correlation_id = ? OR lower(record) LIKE lower(?) ESCAPE '!'
		UNION SELECT 'actions', id FROM actions WHERE substr(id, 1, 64) = ?
		UNION SELECT 'breaks', id FROM break_cases WHERE id = ?
		UNION SELECT 'breaks', id FROM break_cases WHERE state = 'OPEN' AND kind = 'missing-in-hub' AND ` + receipts.text[0] + `
		UNION SELECT 'reconciliations', id FROM reconciliations WHERE id = ? LIMIT ?`
	file := `%"fileName":"` + likeText(text) + "%"
	args := slices.Concat([]any{text, text, file, text, text}, receipts.args, []any{text, mostFound})
	err = s.each(ctx, query, args, func(r row) error {
		var hit Hit
		err := r.Scan(&hit.Kind, &hit.ID)
		hits = append(hits, hit)
		return err
	})
	return hits, err
}
