package ops

import (
	"encoding/json"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// These conditions are for payments without legs, and for the rows that a release before data format 7 has written. The facts of a
// rejected payment are never packed.
const (
	factsFailedByHook  = `(facts LIKE '%"source":"` + contract.SourceHook + `"%' OR facts LIKE '%"byHook":true%')`
	factsFailedAtPayee = `(facts LIKE '%"step":"` + contract.VarPayeeLookup + `"%' OR facts LIKE '%"step":"` + contract.VarCredit + `"%')`
)

// The parameter of these conditions is a creatorPattern. Packed facts may have any creator, so the caller must compare it.
const (
	creatorInFacts       = `created_by = '' AND (facts LIKE '` + packedFactsPrefix + `%' OR facts LIKE ? ESCAPE '!')`
	creatorInBatchRecord = `created_by = '' AND record LIKE ? ESCAPE '!'`
)

func creatorPattern(creator string) string {
	quoted, _ := json.Marshal(creator) // A string always has a JSON form.
	return `%"createdBy":` + likeText(string(quoted)) + "%"
}

// ofCreator narrows the rows to those that may be a creator's. A request has its creator under another name than a payment.
func (c *paymentCondition) ofCreator(creator string) {
	quoted, _ := json.Marshal(creator) // A string always has a JSON form.
	c.where("(created_by = ? OR "+creatorInFacts+")", creator, "%"+likeText(string(quoted))+"%")
	c.lookups = append(c.lookups, prefixLookup(maxSelective, []string{creator, ""}, "created_by"))
}

// factsRejectedByHook is factsFailedByHook for the facts of a payment without legs.
func factsRejectedByHook(facts string) bool {
	return strings.Contains(facts, `"source":"`+contract.SourceHook+`"`)
}
