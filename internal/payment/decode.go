package payment

import (
	"hash/maphash"
	"maps"
	"slices"
	"sync/atomic"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

// Each job, status read, metric and exporter folds a payment's journal again, so one node reads an entry up to eight times within
// a second. These caches spare all but the first decoding. They are keyed by the whole text, so they cannot change a result.
var (
	recentTerms   decodeCache[Terms]
	recentReports decodeCache[Report]
)

// decodeTerms returns terms that share no memory with those of another call.
func decodeTerms(text []byte) (Terms, error) {
	t, err := recentTerms.decode(text)
	t.Fence = 0
	t.Legs, t.OrderedLegs = slices.Clone(t.Legs), slices.Clone(t.OrderedLegs)
	t.Instruction = t.Instruction.clone()
	t.Screenings, t.Products = cloneCalls(t.Screenings), cloneCalls(t.Products)
	t.RateBands = slices.Clone(t.RateBands)
	t.Route = slices.Clone(t.Route)
	t.Evidence.Mentions = slices.Clone(t.Evidence.Mentions)
	t.Details = slices.Clone(t.Details)
	t.Key.BodyHash = slices.Clone(t.Key.BodyHash)
	t.Start = t.Start.clone()
	if t.Parent != nil {
		t.Parent = new(*t.Parent)
		t.Parent.Key.BodyHash = slices.Clone(t.Parent.Key.BodyHash)
	}
	if t.Refund != nil {
		t.Refund = new(*t.Refund)
		t.Refund.Parts, t.Refund.Followed = maps.Clone(t.Refund.Parts), slices.Clone(t.Refund.Followed)
		t.Refund.FollowedParts = maps.Clone(t.Refund.FollowedParts)
		t.Refund.Postings = maps.Clone(t.Refund.Postings)
	}
	return t, err
}

func cloneCalls(calls []contract.HookCall) []contract.HookCall {
	calls = slices.Clone(calls)
	for i := range calls {
		calls[i].FeeIDs = slices.Clone(calls[i].FeeIDs)
	}
	return calls
}

// decodeReport returns a report that must not be changed. Its rejection is a copy, because the payment keeps that pointer.
func decodeReport(text []byte) (Report, error) {
	r, err := recentReports.decode(text)
	if r.Lookup != nil && r.Lookup.Rejection != nil {
		r.Lookup = new(*r.Lookup)
		r.Lookup.Rejection = new(*r.Lookup.Rejection)
	}
	return r, err
}

// These bound a cache to 16 MiB of text. With usual entries it holds about 2 MiB.
const (
	cacheSlots    = 4096
	maxCachedText = 4 << 10
)

var cacheSeed = maphash.MakeSeed()

// decodeCache is a direct-mapped cache of decoded JSON. It is safe for concurrent use.
type decodeCache[T any] [cacheSlots]atomic.Pointer[decoded[T]]

type decoded[T any] struct {
	text  string
	value T
}

// decode returns a shallow copy of the decoded text.
func (c *decodeCache[T]) decode(text []byte) (T, error) {
	slot := &c[maphash.Bytes(cacheSeed, text)%cacheSlots]
	cached := slot.Load()
	if cached != nil && cached.text == string(text) {
		return cached.value, nil
	}
	value, err := fastjson.Decode[T](text)
	if err == nil && len(text) <= maxCachedText {
		slot.Store(&decoded[T]{text: string(text), value: value})
	}
	return value, err
}
