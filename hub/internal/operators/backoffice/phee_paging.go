package backoffice

import (
	"strings"
)

// pheeCorrelation is a header of Payment Hub EE that its callers also put into the query of a read. It selects nothing.
const pheeCorrelation = "X-CorrelationID"

// pheeBatchPaging reads Payment Hub EE's names for a page of batches. Batches have one order, by time, so sortedBy has no effect.
func (q *parameters) pheeBatchPaging() (err error) {
	if q.page.Limit, err = q.number("size", q.page.Limit, 1000); err != nil {
		return err
	}
	if text := q.Get("page"); text != "" && text != "0" {
		number, err := q.number("page", 0, 10_000)
		if err != nil {
			return err
		}
		q.page.Offset = number * q.page.Limit
	}
	switch order := strings.ToUpper(q.Get("sortedOrder")); order {
	case "":
	case "ASC", "DESC":
		q.page.Ascending = order == "ASC"
	default:
		return wrong("sortedOrder must be ASC or DESC")
	}
	return nil
}
