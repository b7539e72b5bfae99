package ops

import (
	"context"
	"errors"
	"strings"
)

// Variables and ended elements have no rows of their own, because these would cost more than the payment. A search for them
// reads the histories of the instances that its other terms leave, for at most askTime.

// historyOwner is the instance of a history.
type historyOwner struct {
	key, definitionKey int64
	processID          string
}

// eachHistory visits the histories of the instances in a scope, in the order of their keys. It skips those that lack one of the needles.
func (s *Store) eachHistory(ctx context.Context, scope condition, needles []string, visit func(historyOwner, []Event) error) error {
	c := scope.and(containing(needles))
	text := "SELECT key, definition_key, process_id, " + wholeHistory +
		" FROM instances JOIN histories ON instance_key = key" + c.sql() + " ORDER BY key"
	return s.each(ctx, text, c.args, func(r row) error {
		var owner historyOwner
		var history string
		if err := r.Scan(&owner.key, &owner.definitionKey, &owner.processID, &history); err != nil {
			return err
		}
		return visit(owner, readHistory(history, owner.key))
	})
}

// containing selects the histories that have every needle. It saves parsing those that cannot match.
func containing(needles []string) (c condition) {
	for _, needle := range needles {
		c.where(wholeHistory+" LIKE ? ESCAPE '!'", needlePattern(needle))
	}
	return c
}

func needlePattern(needle string) string {
	const longest = 200 // bytes; a prefix is selective enough
	return "%" + likeText(strings.ToValidUTF8(needle[:min(len(needle), longest)], "")) + "%"
}

// instanceScope selects the instances that terms about their parts can match. parts are the fields with a key inside an instance.
func (s *Store) instanceScope(ctx context.Context, t Terms, parts ...string) (condition, error) {
	terms := renamedTerms(t.All, map[string]string{
		"processInstanceKey": "processInstanceKey", "processDefinitionKey": "processDefinitionKey",
		"processDefinitionId": "processDefinitionId",
	})
	instance, err := s.named(ctx, t, "processInstanceKey", parts...)
	switch {
	case errors.Is(err, ErrNotFound):
		return condition{text: []string{noRows}}, nil
	case err != nil:
		return condition{}, err
	case instance != 0:
		terms = append(terms, Term{"processInstanceKey", Equal, []any{instance}})
	}
	q := &query{store: s, table: instanceList.table, key: instanceList.key, fields: instanceColumns}
	return q.where(ctx, Terms{All: terms})
}
