package verify

import (
	"crypto/ed25519"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/exporter/audit"
)

// unlinked stands for what a node follows from while that is not known.
const unlinked = -1

// node is one text that was found at a sequence. There is more than one where payhub sent a record again in
// other words after a restart, or where somebody else wrote.
type node struct {
	hash   audit.Hash
	parent int32      // which node of the row before it follows from
	run    int32      // index of the run that sealed it, from 1; 0 has no valid seal
	sum    audit.Hash // SHA-256 of its text
	proven bool       // a seal or a head covers it
	left   bool       // it belongs to a delivery that was cut off
	whole  bool       // the sink once held all that it follows from
	time   int64      // of its record
	// track, and the first and the last place there where it was found.
	track       int32
	first, last int64
}

// run is one life of an exporter, as its seals tell.
type run struct {
	first, time int64
	deliveries  deliveries
}

// stream judges one stream. It keeps a window of rows: the nodes of each sequence from low on.
type stream struct {
	options *Options
	answer  Stream
	head    audit.Head
	asked   bool // whether there is a head

	rows  [][]node
	low   int64
	based bool  // the first row was judged, and is the base of what follows
	begin int64 // what is before it was deleted because of its age; 0 before the first judgement

	runs     []run
	runIndex map[string]int32
	restarts map[int64]bool  // sequences up to which a delivery of a run that began again is whole
	places   map[int32]int64 // items that came on each track
	cut      map[int32]bool  // tracks without their beginning that have come
	cutTime  int64           // when the newest of them begins

	path     []int32         // for each row the node that counts, or unlinked
	order    map[int32]int64 // the last place on each track of what was judged
	restored restored
	passed   int64 // records that have left the window
	reach    int64 // up to here there may be unproven items of a run that ended
}

// restored is where payhub went on from a backup.
type restored struct {
	at   audit.Link
	mark *audit.Restored
	time int64 // when it was signed
}

func newStream(options *Options, partition int32) *stream {
	s := &stream{
		options: options, answer: Stream{Exporter: options.Exporter, Partition: partition, Complete: true, Findings: []Finding{}},
		runs: make([]run, 1), runIndex: map[string]int32{}, restarts: map[int64]bool{},
		places: map[int32]int64{}, cut: map[int32]bool{}, order: map[int32]int64{},
	}
	s.head, s.asked = options.Heads[partition]
	s.answer.Head = s.head.Sequence
	return s
}

// add takes an item into its row.
func (s *stream) add(item *Item) {
	s.answer.Items++
	sequence := item.Link.Sequence
	if sequence < 1 {
		s.answer.find(Finding{Kind: Added, From: sequence, To: sequence})
		return
	}
	s.places[item.Track]++
	s.noteBeginning(item)
	sealed := s.seal(item)
	if len(s.rows) == 0 {
		s.start(sequence)
	}
	if !s.within(item, sealed != 0) {
		s.passed++
		return
	}
	s.grow(sequence)
	s.insert(item, sealed)
	if len(s.rows) > 2*s.options.Window {
		s.judge(len(s.rows)-s.options.Window, false)
	}
}

// seal checks the item's seal and gives the run that made it, 0 if there is no valid one.
func (s *stream) seal(item *Item) int32 {
	seal, sequence := item.Seal, item.Link.Sequence
	if seal == nil {
		return 0
	}
	if !slices.ContainsFunc(s.options.Keys, func(key ed25519.PublicKey) bool { return seal.Valid(key, item.Partition, item.Link) }) {
		s.answer.find(Finding{Kind: Rewritten, From: sequence, To: sequence, Detail: "its seal was not made for it with this key"})
		return 0
	}
	if s.answer.Exporter == "" {
		s.answer.Exporter = seal.Exporter
	}
	if s.answer.Exporter != seal.Exporter {
		s.answer.find(Finding{Kind: Added, From: sequence, To: sequence, Detail: "it is of the exporter " + seal.Exporter})
		return 0
	}
	if seal.First == sequence {
		s.restarts[sequence] = true
	}
	index, known := s.runIndex[seal.Run]
	if !known {
		index = int32(len(s.runs))
		s.runs, s.runIndex[seal.Run] = append(s.runs, run{first: seal.First}), index
	}
	s.runs[index].time = max(s.runs[index].time, seal.Time)
	s.runs[index].deliveries.note(item)
	if seal.Restored != nil {
		s.restore(item)
	}
	if g := seal.Gap; g != nil && sequence > s.options.From && item.Time >= s.options.Since {
		s.answer.find(Finding{
			Kind: Gap, From: sequence, To: sequence,
			Detail: fmt.Sprintf("the records before it, at positions %d to %d, were never exported", g.From, g.To),
		})
	}
	return index
}

// restore notes where payhub went on from a backup.
func (s *stream) restore(item *Item) {
	mark, now := item.Seal.Restored, &s.restored
	if now.mark != nil && now.at == item.Link {
		return
	}
	s.restarts[item.Link.Sequence] = true
	s.answer.find(Finding{
		Kind: Restored, From: item.Link.Sequence, To: item.Link.Sequence, Detail: fmt.Sprintf("backup %d, which ends with position %d, was restored on %s by %s",
			mark.Backup, mark.Position, time.UnixMilli(mark.Time).UTC().Format(time.RFC3339), mark.By),
	})
	if now.mark == nil || mark.Time > now.mark.Time || mark.Time == now.mark.Time && item.Seal.Time > now.time {
		*now = restored{item.Link, mark, item.Seal.Time}
	}
}

// start makes the first row. Before the first item of all there is the head of an empty chain.
func (s *stream) start(sequence int64) {
	s.low = max(0, sequence-int64(s.options.Window)/2)
	s.rows = append(s.rows[:0], nil)
	if s.low == 0 {
		s.rows[0] = []node{{parent: unlinked, proven: true}}
	}
}

// within tells whether an item belongs into the window. Where a sealed one does not, the stream went on
// elsewhere: what was read is judged, and a new window begins there.
func (s *stream) within(item *Item, sealed bool) bool {
	sequence, high := item.Link.Sequence, s.low+int64(len(s.rows))-1
	back := sequence < s.low || s.based && sequence == s.low
	if !back && sequence <= high+int64(s.options.Window) {
		return true
	}
	switch {
	case !sealed || back && item.Seal.First != sequence:
		s.answer.find(Finding{Kind: Unproven, From: sequence, To: sequence, Detail: "far from its place"})
		return false
	case back:
		s.judge(len(s.rows), true)
		s.answer.find(Finding{Kind: Continued, From: sequence, To: high, Detail: "the sequence went far back, as after a restore"})
	default:
		s.judge(len(s.rows), true)
		s.answer.find(Finding{Kind: Gap, From: high + 1, To: sequence - 1})
	}
	// The seal vouches for the item, so that it is the base of what follows.
	s.low, s.rows, s.based = sequence, append(s.rows[:0], nil), true
	s.rows[0] = []node{{hash: item.Link.Hash, parent: unlinked, proven: true, track: item.Track, first: s.places[item.Track], last: s.places[item.Track]}}
	return false
}

// grow makes rows up to a sequence, with the memory of those that were dropped.
func (s *stream) grow(sequence int64) {
	for s.low+int64(len(s.rows)) <= sequence {
		if len(s.rows) == cap(s.rows) {
			s.rows = append(s.rows, nil)
			continue
		}
		s.rows = s.rows[:len(s.rows)+1]
		last := &s.rows[len(s.rows)-1]
		*last = (*last)[:0]
	}
}

// insert puts an item into its row, and links it with what it follows from and what follows from it.
func (s *stream) insert(item *Item, run int32) {
	sequence := item.Link.Sequence
	sum, whole := item.sum(s.options.Keys)
	if !whole {
		s.answer.find(Finding{Kind: Altered, From: sequence, To: sequence, Detail: "the remainder of a truncated record is not signed by payhub"})
	}
	at, place := int(sequence-s.low), s.places[item.Track]
	n := node{hash: item.Link.Hash, sum: sum, run: run, track: item.Track, first: place, last: place}
	n.parent = s.parentOf(at, sum, item.Link)
	n.proven = run != 0 || s.asked && item.Link == s.head
	n.whole, n.time = run != 0 && item.Contiguous, item.Time
	for i := range s.rows[at] {
		same := &s.rows[at][i]
		if same.hash != n.hash || same.sum != n.sum {
			continue
		}
		s.answer.find(Finding{Kind: Repeated, From: sequence, To: sequence})
		if same.track == n.track {
			same.last = place
		}
		if run != 0 && run != same.run {
			s.restarts[sequence] = true // what this run sent next may have been cut off, as where it began
		}
		if s.later(run, same.run) {
			same.run = run
		}
		same.proven = same.proven || n.proven
		same.whole = same.whole || n.whole
		return
	}
	s.rows[at] = append(s.rows[at], n)
	s.adopt(at, len(s.rows[at])-1)
}

// parentOf finds the node from which a text follows. One that follows from something itself is preferred to a
// copy that only claims its hash.
func (s *stream) parentOf(at int, sum audit.Hash, link audit.Link) int32 {
	if at == 0 {
		return unlinked
	}
	found := int32(unlinked)
	for i := range s.rows[at-1] {
		p := &s.rows[at-1][i]
		if found != unlinked && (p.hash != s.rows[at-1][found].hash || p.parent == unlinked) {
			continue
		}
		if audit.NextOf(audit.Link{Sequence: link.Sequence - 1, Hash: p.hash}, sum) == link {
			found = int32(i)
		}
	}
	return found
}

// adopt links the nodes of the next row that waited for this one.
func (s *stream) adopt(at, index int) {
	if at+1 >= len(s.rows) {
		return
	}
	n := &s.rows[at][index]
	for i := range s.rows[at+1] {
		child := &s.rows[at+1][i]
		link := audit.Link{Sequence: s.low + int64(at) + 1, Hash: child.hash}
		switch {
		case child.parent == unlinked && audit.NextOf(audit.Link{Sequence: link.Sequence - 1, Hash: n.hash}, child.sum) == link:
			child.parent = int32(index)
		case child.parent != unlinked && n.parent != unlinked && s.rows[at][child.parent].hash == n.hash:
			child.parent = int32(index) // what it followed from so far only claimed the hash
		}
	}
}
