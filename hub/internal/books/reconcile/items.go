package reconcile

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/payhub/payhub/internal/platform/fastjson"
)

// itemKind is the kind of an item that a run compares.
type itemKind int

const (
	paymentItem itemKind = iota
	postingItem
	holdItem
	lineItem
	breakItem
	gapItem
	suspenseItem
)

// items groups items by the key of their payment, in bounded memory. After an error it does nothing, and err holds the first one.
type items struct {
	sorter sorter
	err    error
}

// newItems puts its file, if it needs one, into a folder that exists.
func newItems(folder string) *items { return &items{sorter: sorter{folder: folder, limit: sortBuffer}} }

func (s *items) close() error { return s.sorter.close() }

func (s *items) fail(err error) {
	if s.err == nil && err != nil {
		s.err = fmt.Errorf("scratch file: %w", err)
	}
}

// add stores an item unless it is there already. A wanted item makes its group part of the comparison.
func (s *items) add(key string, kind itemKind, id string, wanted bool, item any) {
	data, err := json.Marshal(item)
	if s.fail(err); s.err == nil {
		s.fail(s.sorter.add(sortedItem{key: key, kind: kind, id: id, wanted: wanted, data: data}))
	}
}

// eachKey visits the items of each key, ordered by key, kind and id. It does not visit those that visit adds.
func (s *items) eachKey(visit func([]*sortedItem) error) error {
	if s.err != nil {
		return s.err
	}
	var ofKey []*sortedItem
	err := s.sorter.each(func(item *sortedItem) (err error) {
		if len(ofKey) > 0 && ofKey[0].key != item.key {
			err, ofKey = visit(ofKey), ofKey[:0]
		}
		ofKey = append(ofKey, item)
		return err
	})
	if err != nil || len(ofKey) == 0 {
		return err
	}
	return visit(ofKey)
}

// namesPerBatch is how many names share one query of the store.
const namesPerBatch = 1000

// eachStrayKey visits, in sorted batches, the keys that have no payment and have an item that counts.
func (s *items) eachStrayKey(counts func(*sortedItem) bool, visit func(keys []string) error) error {
	var keys []string
	err := s.eachKey(func(ofKey []*sortedItem) (err error) {
		if ofKey[0].kind != paymentItem && slices.ContainsFunc(ofKey, counts) {
			keys = append(keys, ofKey[0].key)
		}
		if len(keys) == namesPerBatch {
			err, keys = visit(keys), nil
		}
		return err
	})
	if err != nil || len(keys) == 0 {
		return err
	}
	return visit(keys)
}

// eachGroup visits the groups that have a wanted item, ordered by key.
func (s *items) eachGroup(visit func(*group) error) error {
	return s.eachKey(func(ofKey []*sortedItem) error {
		if !slices.ContainsFunc(ofKey, func(item *sortedItem) bool { return item.wanted }) {
			return nil
		}
		g := &group{key: ofKey[0].key}
		for _, item := range ofKey {
			if err := g.add(item.kind, item.data); err != nil {
				return err
			}
		}
		return visit(g)
	})
}

func (g *group) add(kind itemKind, data []byte) error {
	switch kind {
	case paymentItem:
		return appendJSON(&g.payments, data)
	case postingItem:
		return appendJSON(&g.postings, data)
	case holdItem:
		return appendJSON(&g.holds, data)
	case gapItem:
		return appendJSON(&g.gaps, data)
	case suspenseItem:
		return appendJSON(&g.suspense, data)
	case breakItem:
		return appendJSON(&g.breaks, data)
	}
	return appendJSON(&g.lines, data)
}

func appendJSON[T any](list *[]T, data []byte) error {
	item, err := fastjson.Decode[T](data)
	*list = append(*list, item)
	return err
}
