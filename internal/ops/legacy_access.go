package ops

import (
	"encoding/json"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// These conditions are for payments without legs, and for the rows that a release before data format 7 has written. The facts of a
// rejected payment are never packed.
const (
	legacyFailedByHook  = `(facts LIKE '%"source":"` + contract.SourceHook + `"%' OR facts LIKE '%"byHook":true%')`
	legacyFailedAtPayee = `(facts LIKE '%"step":"` + contract.VarPayeeLookup + `"%' OR facts LIKE '%"step":"` + contract.VarCredit + `"%')`
)

// The parameter of these conditions is a legacyCreatorPattern. Packed facts may have any creator, so the caller must compare it.
const (
	legacyPaymentCreator = `created_by = '' AND (facts LIKE '` + packedFactsPrefix + `%' OR facts LIKE ? ESCAPE '!')`
	legacyBatchCreator   = `created_by = '' AND record LIKE ? ESCAPE '!'`
)

func legacyCreatorPattern(creator string) string {
	quoted, _ := json.Marshal(creator) // A string always has a JSON form.
	return `%"createdBy":` + likeText(string(quoted)) + "%"
}

// legacyRejectedByHook is legacyFailedByHook for the facts of a payment without legs.
func legacyRejectedByHook(facts string) bool {
	return strings.Contains(facts, `"source":"`+contract.SourceHook+`"`)
}
