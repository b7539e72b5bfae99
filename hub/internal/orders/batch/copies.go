package batch

import (
	"crypto/sha256"
	"encoding/json"

	"github.com/payhub/payhub/flows/contract"
)

// copies are the rows of one file that equal an earlier row in every field. A payroll may owe a payee two equal sums, so an id of the
// caller's or another note makes a row a debt of its own. The zero value is empty.
type copies struct {
	seen map[identity]bool
	// byNumber has the position of each copy among the file's rows with its identity, from 1.
	byNumber map[int]int
}

func (c *copies) add(row contract.BatchRow, id identity, position int) {
	number := row.Row
	if row.RequestID != DefaultRequestID(number) { // A caller's ids are unique in a file.
		return
	}
	if c.seen == nil {
		c.seen, c.byNumber = map[identity]bool{}, map[int]int{}
	}
	// id has the parties and the amount, however they are spelled.
	row.Row, row.RequestID, row.Payer, row.Payee, row.Amount = 0, "", contract.Party{}, contract.Party{}, contract.Amount{}
	rest, _ := json.Marshal(row) // It has only strings, numbers and booleans.
	whole := identity(sha256.Sum256(append(rest, id[:]...)))
	if c.seen[whole] {
		c.byNumber[number] = position
	}
	c.seen[whole] = true
}

// copiesBeyond counts the copies that are not among the duplicates of other batches. Those are the first rows of each identity.
func (x *rowIndex) copiesBeyond(found duplicates) (n int) {
	for number, position := range x.copies.byNumber {
		if position > found.rows[x.byNumber[number]] {
			n++
		}
	}
	return n
}
