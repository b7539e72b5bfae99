package velocity

import (
	"encoding/json"
	"math"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// entryCount is the entry of a window's segment that has a [count].
const entryCount = "count"

const (
	// bucketsPerWindow is how finely a window slides.
	bucketsPerWindow = 60
	// maxCarried bounds the first entry of a segment. Beyond it, the oldest payments in flight count as open for good.
	maxCarried = 1000
)

// count adds a payment to a window. It also brings what its reader has found out about earlier ones, which spares an append.
type count struct {
	member
	News []news `json:"news,omitempty"`
}

// member is a payment whose state may change, or whose flow or hooks may count it again.
type member struct {
	Payment     sdk.OnceKey  `json:"payment"`
	Amount      money.Amount `json:"amount"`
	Bucket      int64        `json:"bucket,omitempty"`
	IsCommitted bool         `json:"committed,omitempty"`
}

// news is about a member. One that HasLeft needs no further lookup.
type news struct {
	Payment sdk.OnceKey    `json:"payment"`
	State   contract.State `json:"state,omitempty"`
	HasLeft bool           `json:"left,omitempty"`
}

// bucket adds up the payments of one sixtieth of a window that are no members any more.
type bucket struct {
	Number      int64          `json:"bucket"`
	Currency    money.Currency `json:"currency"`
	IsCommitted bool           `json:"committed,omitempty"`
	Count       int            `json:"count"`
	Minor       int64          `json:"minor"`
}

// window is the fold of a segment. Its exported fields are what the next segment takes over.
type window struct {
	Buckets []bucket `json:"buckets,omitempty"`
	// Members are in the order in which they were counted.
	Members []member `json:"members,omitempty"`

	// seen has every payment that was a member in this segment.
	seen map[sdk.OnceKey]bool
	// carried counts the members that the segment began with, and length its counts.
	carried, length int
	opened, sealed  bool
}

func (w *window) marks() (opened, sealed bool) { return w.opened, w.sealed }

func (w *window) isFull() bool { return w.length >= max(minSegment, w.carried) }

func (w *window) next() any {
	for len(w.Members) > maxCarried {
		w.learn(news{Payment: w.Members[0].Payment, HasLeft: true})
	}
	return w
}

// epoch is a stretch of time as long as a window. Each has a chain of its own, because a register expires however much it is used.
type epoch struct {
	// first is the number of its first bucket, and width is that of a bucket in ms.
	first, width int64
}

func epochAt(at, width int64) epoch {
	return epoch{first: at / width / bucketsPerWindow * bucketsPerWindow, width: width}
}

func (e epoch) previous() epoch { return epoch{first: e.first - bucketsPerWindow, width: e.width} }

// fold folds a segment of the epoch's chain.
func (e epoch) fold(entries []sdk.JournalEntry) (*window, error) {
	return e.foldUntil(entries, sdk.OnceKey{})
}

// foldUntil stops once a payment is counted, so that each of several simultaneous payments sees another number.
func (e epoch) foldUntil(entries []sdk.JournalEntry, last sdk.OnceKey) (*window, error) {
	w := &window{seen: map[sdk.OnceKey]bool{}}
	for _, entry := range entries {
		var err error
		switch {
		case w.sealed, w.seen[last]:
			return w, nil
		case entry.Name == entryCarried && !w.opened:
			err = w.open(entry)
		case entry.Name == entryCount:
			err = w.add(entry, e)
		case entry.Name == entrySeal:
			w.sealed = true
		}
		if err != nil {
			return nil, err
		}
	}
	return w, nil
}

func (w *window) open(entry sdk.JournalEntry) error {
	err := json.Unmarshal(entry.Variables, w)
	w.opened, w.carried = true, len(w.Members)
	for _, m := range w.Members {
		w.seen[m.Payment] = true
	}
	return err
}

// add ignores a payment that has come after the end of the epoch, because the next chain may have taken over by then.
func (w *window) add(entry sdk.JournalEntry, e epoch) error {
	var c count
	if err := json.Unmarshal(entry.Variables, &c); err != nil {
		return err
	}
	w.opened, w.length = true, w.length+1
	w.learn(c.News...)
	c.Bucket = max(entry.At.UnixMilli()/e.width, e.first)
	if !w.seen[c.Payment] && c.Bucket < e.first+bucketsPerWindow {
		w.seen[c.Payment], w.Members = true, append(w.Members, c.member)
	}
	return nil
}

func (w *window) learn(all ...news) {
	for _, n := range all {
		i := slices.IndexFunc(w.Members, func(m member) bool { return m.Payment == n.Payment })
		if i < 0 {
			continue
		}
		w.Members[i].IsCommitted = w.Members[i].IsCommitted || n.State == contract.Committed
		if !n.HasLeft {
			continue
		}
		if n.State != contract.Aborted {
			w.addToBucket(w.Members[i].alone())
		}
		w.Members = slices.Delete(w.Members, i, i+1)
	}
}

func (m member) alone() bucket {
	return bucket{Number: m.Bucket, Currency: m.Amount.Currency, IsCommitted: m.IsCommitted, Count: 1, Minor: m.Amount.Minor}
}

func (w *window) addToBucket(more bucket) {
	i := slices.IndexFunc(w.Buckets, func(b bucket) bool {
		return b.Number == more.Number && b.Currency == more.Currency && b.IsCommitted == more.IsCommitted
	})
	if i < 0 {
		w.Buckets = append(w.Buckets, more)
		return
	}
	w.Buckets[i].add(more)
}

// add saturates. An order of an absurd amount must not wrap a sum around, and so keep other payments from a review.
func (b *bucket) add(more bucket) {
	b.Count += more.Count
	if more.Currency == b.Currency {
		b.Minor += min(more.Minor, math.MaxInt64-b.Minor)
	}
}

// dropBefore forgets the payments of the buckets before one.
func (w *window) dropBefore(number int64) {
	w.Buckets = slices.DeleteFunc(w.Buckets, func(b bucket) bool { return b.Number < number })
	w.Members = slices.DeleteFunc(w.Members, func(m member) bool { return m.Bucket < number })
}

// total adds up the window that ends with a bucket.
func (w *window) total(last int64, currency money.Currency) contract.Tally {
	w.dropBefore(last - bucketsPerWindow + 1)
	parts := slices.Clone(w.Buckets)
	for _, m := range w.Members {
		parts = append(parts, m.alone())
	}
	all, committed := bucket{Currency: currency}, bucket{Currency: currency}
	for _, part := range parts {
		all.add(part)
		if part.IsCommitted {
			committed.add(part)
		}
	}
	return contract.Tally{TallyTotal: all.shown(), Currency: string(currency), Committed: committed.shown()}
}

func (b bucket) shown() contract.TallyTotal {
	return contract.TallyTotal{Count: b.Count, Sum: money.Amount{Minor: b.Minor, Currency: b.Currency}.Decimal()}
}
