// Package work is the one list of everything that waits for an operator. It stores no item: each [source] is a view of the hub's state,
// so an item goes when its cause does.
//
// A source only proposes the requests that may close an item, as [Candidate] values. The operations API checks each of them for its
// caller, and returns those that pass as offers.
package work

import (
	"hash/fnv"
	"strconv"

	"github.com/payhub/payhub/flows/contract"
)

// Item is one piece of open work. Only [Personal] may hold personal data, or text that a caller or a provider has written, because
// viewers get the other fields unmasked.
type Item struct {
	// ID is the kind, a colon, and what names the item within its kind.
	ID   string `json:"id"`
	Kind string `json:"kind"`
	// Tenant is empty for what belongs to none, or to several.
	Tenant string `json:"tenantId,omitempty"`
	// Since is when it arose, in ms since the epoch. It is 0 if that is not known.
	Since   int64             `json:"since,omitempty"`
	Amounts []contract.Amount `json:"amounts"`
	// Summary says in one sentence what happened. Cause is a code for it, whose values depend on the kind.
	Summary string  `json:"summary"`
	Cause   string  `json:"cause,omitempty"`
	About   Subject `json:"about"`
	Facts   Facts   `json:"facts,omitzero"`
	// Evidence is the item that the action of an approval is about. Only [Board.Complete] sets it.
	Evidence *Item `json:"evidence,omitempty"`

	Candidates []Candidate `json:"-"`
	// Favoured are the ids of the candidates that the evidence speaks for. The first that is possible is the main offer.
	Favoured []string `json:"-"`

	// further is optional. It proposes what depends on the item's payment, which only [Board.Complete] reads.
	further func(subject) ([]Candidate, error)
	// key names it within its kind, and seq orders the items of a kind that have the same Since.
	key string
	seq int64
	// group is shared by items that are announced as one, such as the rows of a batch. It is optional.
	group string
	// action is that of an approval.
	action contract.OperatorAction
}

// finish gives an item its kind, its id and its summary.
func (i *Item) finish(kind string) {
	i.ID, i.Kind = kind+":"+i.key, kind
	if i.Amounts == nil {
		i.Amounts = []contract.Amount{}
	}
	i.Summary = summaryOf(*i)
}

// Subject names what an item is about.
type Subject struct {
	TransactionID  string `json:"transactionId,omitempty"`
	Instance       int64  `json:"processInstanceKey,string,omitempty"`
	Batch          string `json:"batchId,omitempty"`
	Break          string `json:"breakId,omitempty"`
	Message        string `json:"inboxKey,omitempty"`
	Action         string `json:"actionId,omitempty"`
	Incident       int64  `json:"incidentKey,string,omitempty"`
	Task           int64  `json:"userTaskKey,string,omitempty"`
	Reconciliation string `json:"reconciliationId,omitempty"`
	Submission     string `json:"submissionId,omitempty"`
	Rail           string `json:"rail,omitempty"`
	System         string `json:"system,omitempty"`
}

// payment returns an id of the payment. The two sides of a scheme's payment can share a transaction id.
func (s Subject) payment() string {
	if s.Instance != 0 {
		return decimal(s.Instance)
	}
	return s.TransactionID
}

// Candidate is a POST that may be possible for an item.
type Candidate struct {
	// ID is unique within the item, such as decide:done.
	ID    string
	Label string
	// Route is the path's pattern, and Values fill its wildcards in order.
	Route  string
	Values []string
	Body   Body

	// The following fields are only for requests that start no action. An action's kind knows these things itself.

	// Answers is set for the approval or the refusal of an action.
	Answers *Answer
	Inputs  []string
	Effect  string
}

// Body has the fields of a request that the list fills in.
type Body map[string]any

// Answer is what a candidate does with an action that waits.
type Answer struct {
	ActionID string
	Approve  bool
}

func post(id, label string, body Body, route string, values ...string) Candidate {
	return Candidate{ID: id, Label: label, Route: route, Values: values, Body: body}
}

func (i *Item) propose(c ...Candidate) { i.Candidates = append(i.Candidates, c...) }

func (i *Item) favour(ids ...string) { i.Favoured = append(i.Favoured, ids...) }

// addAmount skips an amount that is not known.
func (i *Item) addAmount(value, currency string) {
	if value != "" {
		i.Amounts = append(i.Amounts, contract.Amount{Value: value, Currency: currency})
	}
}

func decimal(key int64) string { return strconv.FormatInt(key, 10) }

// hashOf returns a number that is not negative.
func hashOf(text string) int64 {
	h := fnv.New64a()
	h.Write([]byte(text))
	return int64(h.Sum64() >> 1)
}
