package ops

import (
	"context"
	"errors"
	"slices"
	"strings"
)

// Variables and ended elements have no rows of their own, because these would cost more than the payment. A search for them
// reads the histories of the instances that its other terms leave, for at most askTime.

// historyOwner is the instance of a history.
type historyOwner struct {
	key, definitionKey int64
	processID          string
}

// eachHistory visits the histories of the instances in a scope, in the order of their keys. It skips those that fail a sieve.
func (s *Store) eachHistory(ctx context.Context, scope condition, wanted sieve, visit func(historyOwner, []Event) error) error {
	c := scope.and(wanted.condition())
	text := "SELECT key, definition_key, process_id, " + wholeHistory +
		" FROM instances JOIN histories ON instance_key = key" + c.sql() + " ORDER BY key"
	return s.each(ctx, text, c.args, func(r row) error {
		var owner historyOwner
		var history string
		if err := r.Scan(&owner.key, &owner.definitionKey, &owner.processID, (*historyText)(&history)); err != nil || !wanted.passes(history) {
			return err
		}
		return visit(owner, readHistory(history, owner.key))
	})
}

// sieve saves parsing the histories that cannot match a search. The zero value passes all.
type sieve struct {
	// needles has groups of strings. A history must contain one string of each group.
	needles [][]string
	// digits must be in the history once its decimal points are removed.
	digits string
}

// condition applies the sieve in the database, which cannot look into packed histories.
func (s sieve) condition() (c condition) {
	const like = " LIKE ? ESCAPE '!'"
	packed := needlePattern(packedLines)
	for _, group := range s.needles {
		args := []any{packed}
		for _, needle := range group {
			args = append(args, needlePattern(needle))
		}
		c.where("("+wholeHistory+like+strings.Repeat(" OR "+wholeHistory+like, len(group))+")", args...)
	}
	if s.digits != "" {
		c.where("("+wholeHistory+like+" OR replace("+wholeHistory+", '.', '')"+like+")", packed, needlePattern(s.digits))
	}
	return c
}

func (s sieve) passes(history string) bool {
	for _, group := range s.needles {
		if !slices.ContainsFunc(group, func(needle string) bool { return strings.Contains(history, needle) }) {
			return false
		}
	}
	return s.digits == "" || strings.Contains(strings.ReplaceAll(history, ".", ""), s.digits)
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
