package ledger

import (
	"slices"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
)

// changes are rows that have been decided and not yet written. Their JSON is the argument of post_changes on PostgreSQL.
type changes struct {
	Accounts   []accountRow    `json:"accounts,omitempty"`
	Aliases    []aliasRow      `json:"aliases,omitempty"`
	Operations []operationRow  `json:"operations,omitempty"`
	Holds      []holdRow       `json:"holds,omitempty"`
	Ended      []endedHold     `json:"ended,omitempty"`
	Entries    []entryRow      `json:"entries,omitempty"`
	Balances   []balanceChange `json:"balances,omitempty"`
	Attributes []attributesRow `json:"-"`
}

// concern reports whether the changes create, end or reverse the operation with a reference.
func (c *changes) concern(reference ams.Reference) bool {
	return slices.ContainsFunc(c.Operations, func(o operationRow) bool { return o.Reference == reference || o.Target == reference })
}

type accountRow struct {
	ID       ams.Account    `json:"id"`
	Kind     string         `json:"kind"`
	Holder   string         `json:"holder"`
	Currency money.Currency `json:"currency"`
}

type attributesRow struct {
	Account ams.Account
	JSON    string
}

type aliasRow struct {
	Type       string      `json:"type"`
	Identifier string      `json:"identifier"`
	SubID      string      `json:"sub_id"`
	Account    ams.Account `json:"account"`
}

type operationRow struct {
	// Seq counts from 1 in each batch. The last number in the books is added when the row is written.
	Seq       int64          `json:"seq"`
	Reference ams.Reference  `json:"reference"`
	Operation ams.Operation  `json:"operation"`
	Body      string         `json:"body"`
	Code      ams.Code       `json:"code"`
	Reason    string         `json:"reason"`
	Account   ams.Account    `json:"account"`
	Amount    int64          `json:"amount"`
	Currency  money.Currency `json:"currency"`
	Target    ams.Reference  `json:"target"`
	At        int64          `json:"at"`
}

type holdRow struct {
	Reference ams.Reference `json:"reference"`
	Account   ams.Account   `json:"account"`
	Amount    int64         `json:"amount"`
	Expires   int64         `json:"expires"`
}

type endedHold struct {
	Reference ams.Reference `json:"reference"`
	State     ams.State     `json:"state"`
	Booked    int64         `json:"booked"`
	By        ams.Reference `json:"ended_by"`
}

type entryRow struct {
	Account   ams.Account `json:"account"`
	Operation int64       `json:"operation"`
	Amount    int64       `json:"amount"`
	// Balance is right only in a file. A server computes it, because other nodes post too.
	Balance int64 `json:"-"`
}

// balanceChange is what a batch does to an account. It is valid while the standing is Was and at least Needed is available.
type balanceChange struct {
	Account  ams.Account  `json:"account"`
	Was      ams.Standing `json:"was"`
	Needed   int64        `json:"needed"`
	Standing ams.Standing `json:"standing"`
	// Balance and Held are differences.
	Balance int64 `json:"balance"`
	Held    int64 `json:"held"`
}
