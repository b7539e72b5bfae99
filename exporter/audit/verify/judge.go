package verify

import "github.com/payhub/payhub/exporter/audit"

// judge says what is wrong in the rows before until, and forgets them, except the last one: the base of what
// follows. All rows are judged at the end of the stream.
func (s *stream) judge(until int, end bool) {
	if s.answer.From == 0 {
		s.open()
	}
	top := s.trace()
	markWhole(s)
	at := 0
	if s.based || s.low == 0 {
		at = 1
	}
	for ; at < until; at++ {
		s.count(at)
		if s.low+int64(at) >= s.begin {
			s.judgeRow(at, top, end)
		}
	}
	s.answer.To = max(s.low+int64(top), 0)
	if end || until == 0 {
		return
	}
	s.forget(until - 1)
}

// forget drops the first rows; their memory is used again.
func (s *stream) forget(rows int) {
	keep := len(s.rows) - rows
	for i := range keep {
		s.rows[i], s.rows[i+rows] = s.rows[i+rows], s.rows[i]
	}
	s.rows, s.low, s.based = s.rows[:keep], s.low+int64(rows), true
	for i := range s.rows[0] {
		s.rows[0][i].parent = unlinked
	}
}

// open says where the stream begins. Before the first judgement all tracks have shown their beginning.
func (s *stream) open() {
	if s.options.From > 0 || s.begin == 0 {
		s.begin = max(1, s.options.From)
	}
	s.answer.From, s.answer.Since, s.answer.Unverified = s.begin, 0, s.passed
	if s.begin > 1 {
		s.answer.From++ // nothing is left that the text of the first item could be checked against
	}
	if s.begin < s.low {
		s.answer.find(Finding{Kind: Gap, From: s.begin, To: s.low - 1})
	}
}

// trace finds the chain that counts, from its last proven item down, and gives the row of that, or -1. Below a
// place where the chain is broken it goes on with what is there.
func (s *stream) trace() (top int) {
	s.path = s.path[:0]
	for range s.rows {
		s.path = append(s.path, unlinked)
	}
	s.prove()
	headRow, headNode := s.findHead()
	restoredRow, restored := s.findRestored()
	for {
		at, index := s.highest()
		if at < 0 {
			return -1
		}
		bottom := s.follow(at, index)
		beside := headNode != unlinked && s.path[headRow] != headNode ||
			headNode == unlinked && restored != unlinked && !s.rows[restoredRow][restored].left && s.path[restoredRow] != restored
		if beside || headNode == unlinked && s.broken(bottom) && s.replaced(s.rows[at][index].run, s.low+int64(bottom)) {
			for r := bottom; r <= at; r++ {
				s.rows[r][s.path[r]].left = true
				s.path[r] = unlinked
			}
			continue
		}
		for s.broken(bottom) {
			next := bottom - 1
			for next > 0 && len(s.rows[next]) == 0 {
				next--
			}
			if len(s.rows[next]) == 0 {
				break
			}
			bottom = s.follow(next, s.best(next))
		}
		return at
	}
}

// prove marks what seals and the head cover.
func (s *stream) prove() {
	for at := len(s.rows) - 1; at > 0; at-- {
		for i := range s.rows[at] {
			n := &s.rows[at][i]
			n.left = false
			if n.proven && n.parent != unlinked {
				s.rows[at-1][n.parent].proven = true
			}
		}
	}
}

// findHead gives the node that the engine knows to be delivered, if it is in the window.
func (s *stream) findHead() (at int, index int32) {
	row := s.head.Sequence - s.low
	if !s.asked || row < 0 || row >= int64(len(s.rows)) || s.head.Sequence < min(1, s.begin-1) {
		return 0, unlinked
	}
	return int(row), s.nodeOf(int(row), s.head.Hash)
}

// findRestored gives the node at which payhub went on from the newest backup, if it is in the window: without a head the
// chain that counts is the one with it, however far the history before it went.
func (s *stream) findRestored() (at int, index int32) {
	row := s.restored.at.Sequence - s.low
	if s.restored.mark == nil || row < 0 || row >= int64(len(s.rows)) {
		return 0, unlinked
	}
	return int(row), s.nodeOf(int(row), s.restored.at.Hash)
}

func (s *stream) nodeOf(row int, hash audit.Hash) int32 {
	for i := range s.rows[row] {
		if s.rows[row][i].hash == hash {
			return int32(i)
		}
	}
	return unlinked
}

// highest gives the last proven node that is not left from a delivery that was cut off.
func (s *stream) highest() (at int, index int32) {
	for at := len(s.rows) - 1; at >= 0; at-- {
		for i := range s.rows[at] {
			if n := &s.rows[at][i]; n.proven && !n.left {
				return at, int32(i)
			}
		}
	}
	return -1, unlinked
}

// follow puts a node and all it follows from on the path, and gives the row of the last of them.
func (s *stream) follow(at int, index int32) (bottom int) {
	for {
		s.path[at] = index
		if index = s.rows[at][index].parent; index == unlinked {
			return at
		}
		at--
	}
}

// broken tells whether something should be there that the path's end in this row follows from.
func (s *stream) broken(row int) bool {
	return row > 0 && s.low+int64(row) > max(1, s.begin) || row == 1 && s.low == 0 && s.begin <= 1
}

// replaced tells whether a later run began at or before a sequence: then what a run has sealed from there on may
// have holes, and counts for nothing.
func (s *stream) replaced(old int32, sequence int64) bool {
	for i := range s.runs {
		if s.runs[i].first <= sequence && s.later(int32(i), old) {
			return true
		}
	}
	return false
}

// later tells whether a run began after another. Runs that began at the same place are told apart by their clocks.
func (s *stream) later(one, other int32) bool {
	a, b := s.runs[one], s.runs[other]
	return a.first > b.first || a.first == b.first && a.time > b.time
}

// best gives the node of a row to go on with where the chain is broken.
func (s *stream) best(row int) int32 {
	best, rank := int32(0), -1
	for i := range s.rows[row] {
		n, value := &s.rows[row][i], 0
		if n.parent != unlinked {
			value = 1
		}
		if n.proven {
			value += 2
		}
		if value > rank {
			best, rank = int32(i), value
		}
	}
	return best
}

// judgeRow says what is wrong at one sequence.
func (s *stream) judgeRow(at, top int, end bool) {
	sequence, row, on := s.low+int64(at), s.rows[at], s.path[at]
	one := func(kind Kind, detail string) { s.answer.find(Finding{kind, sequence, sequence, detail}) }
	// Where a run begins, after the head and at the end, one delivery may have been cut off.
	if s.restarts[sequence] || s.asked && sequence == s.head.Sequence+1 || end && at == top+1 {
		s.reach = max(s.reach, sequence+int64(s.options.BatchItems))
	}
	if on != unlinked {
		s.judgeNode(at, &row[on])
		if s.options.Counts != nil {
			s.options.Counts(s.answer.Partition, audit.Link{Sequence: sequence, Hash: row[on].hash})
		}
	} else if at < top {
		one(Gap, "")
	}
	for i := range row {
		n := &row[i]
		switch {
		case int32(i) == on:
		case hasTwin(row, i):
			one(Altered, "one of its copies has another text")
		case severed(s, at, n):
			one(Altered, "it is sealed, and either it was changed or the records before it were removed")
		case n.proven:
			one(Continued, s.whyTwice(sequence))
			if sequence <= s.reach {
				s.reach = max(s.reach, sequence+int64(s.options.BatchItems))
			}
		case sequence <= s.reach:
			one(Unproven, "")
		case at > top:
			one(Rewritten, "payhub seals what it sends, and there is no seal")
		default:
			one(Added, "")
		}
	}
}

// whyTwice says why payhub may have sent two texts for one sequence.
func (s *stream) whyTwice(sequence int64) string {
	if s.restored.mark != nil && sequence >= s.restored.at.Sequence {
		return "one of its versions is from the history before payhub was restored from a backup"
	}
	return "resent with different content, as after an upgrade; or payhub was restored from a backup, and has a new history"
}

// judgeNode looks at an item on the path: does it follow from the one before, stand in its place, and is it what
// the engine knows?
func (s *stream) judgeNode(at int, n *node) {
	sequence := s.low + int64(at)
	if n.parent == unlinked && sequence > s.begin || n.parent == unlinked && sequence == 1 {
		if at > 0 && s.path[at-1] != unlinked {
			s.answer.find(Finding{Kind: Altered, From: s.lastProven(at-1) + 1, To: sequence})
		}
	}
	if s.asked && sequence == s.head.Sequence && n.hash != s.head.Hash {
		s.answer.find(Finding{Kind: Rewritten, From: sequence, To: sequence, Detail: "the engine has delivered another text"})
	}
	if n.track == 0 {
		return
	}
	switch before := s.order[n.track]; {
	case n.first > before:
		s.order[n.track] = n.first
	case n.last > before:
		s.order[n.track] = n.last
	default:
		s.answer.find(Finding{Kind: Disordered, From: sequence, To: sequence})
	}
}

// lastProven gives the last sequence that is proven, from a row of the path down; what follows it may be altered.
func (s *stream) lastProven(at int) int64 {
	for at > 0 && s.path[at] != unlinked && !s.rows[at][s.path[at]].proven {
		at--
	}
	return s.low + int64(at)
}

// finish judges the rest.
func (s *stream) finish() Stream {
	if len(s.rows) > 0 {
		s.judge(len(s.rows), true)
	}
	a := &s.answer
	// A stream may end before the demanded beginning, because each partition has its own length.
	provenTo := a.To
	if a.To < a.From && s.options.From == 0 {
		provenTo = 0
	}
	if a.To < a.From {
		a.From, a.To, a.Since = 0, 0, 0
	}
	s.checkSince()
	if provenTo == 0 && a.Items > 0 && (!s.asked || s.head.Sequence > 0) {
		a.find(Finding{Kind: Rewritten, Detail: "there is no seal of payhub at all"})
	}
	if s.asked && s.head.Sequence > provenTo {
		a.find(Finding{Kind: Truncated, From: provenTo + 1, To: s.head.Sequence})
	}
	return *a
}
