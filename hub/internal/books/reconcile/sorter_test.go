package reconcile

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"testing"
)

func TestASorterKeepsTheFirstOfEqualItemsWhateverItsBuffer(t *testing.T) {
	for _, limit := range []int{1, 2000, sortBuffer} {
		s, random := &sorter{folder: t.TempDir(), limit: limit}, rand.New(rand.NewPCG(1, 1))
		first := map[string]*sortedItem{}
		add := func() {
			item := sortedItem{key: fmt.Sprintf("%03d", random.IntN(60)), kind: itemKind(random.IntN(2)), id: fmt.Sprint(random.IntN(2))}
			item.wanted, item.data = random.IntN(4) == 0, fmt.Append(nil, s.added)
			must(t, s.add(item))
			identity := fmt.Sprint(item.key, item.kind, item.id)
			if first[identity] == nil {
				first[identity] = &item
			}
			first[identity].wanted = first[identity].wanted || item.wanted
		}
		describe := func(item *sortedItem) string { return fmt.Sprint(item.key, item.kind, item.id, item.wanted, item.data) }
		for range 200 {
			add()
		}
		for range 2 { // The second pass also has what was added during the first.
			var got, want []string
			for _, identity := range slices.Sorted(maps.Keys(first)) {
				want = append(want, describe(first[identity]))
			}
			must(t, s.each(func(item *sortedItem) error {
				got = append(got, describe(item))
				add()
				return nil
			}))
			expect(t, fmt.Sprint(got), fmt.Sprint(want))
		}
		must(t, s.close())
		if left, _ := os.ReadDir(s.folder); len(left) > 0 {
			t.Errorf("%v is left", left)
		}
	}
}

func TestASorterNoticesAFileThatIsCutOff(t *testing.T) {
	s := &sorter{folder: t.TempDir(), limit: 1}
	defer s.close()
	must(t, s.add(sortedItem{key: "a", data: []byte("data")}))
	must(t, s.file.Truncate(6))
	if err := s.each(func(*sortedItem) error { return nil }); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("the error is %v", err)
	}
}

func TestStrayKeysComeInBatches(t *testing.T) {
	s := newItems(t.TempDir())
	defer s.close()
	for n := range namesPerBatch + 3 {
		s.add(fmt.Sprint(n), postingItem, "", n != 1, posting{})
	}
	s.add("0", paymentItem, "", false, payment{})
	var sizes []int
	must(t, s.eachStrayKey(func(item *sortedItem) bool { return item.wanted }, func(keys []string) error {
		sizes = append(sizes, len(keys))
		return nil
	}))
	expect(t, fmt.Sprint(sizes), "[1000 1]")
}
