package verify

import "slices"

// A stream is verified from its beginning: the first record, a sequence or a time that the caller demands, or the point from which no
// track has lost records to its retention.

// noteBeginning lets an item move the beginning.
func (s *stream) noteBeginning(item *Item) {
	sequence := item.Link.Sequence
	opensCutTrack := item.Cut && !s.cut[item.Track]
	if opensCutTrack {
		s.cut[item.Track] = true
		s.cutTime = max(s.cutTime, item.Time)
	}
	switch {
	case s.options.From > 0:
	case s.options.Since > 0:
		// The last record before that time is verified too, because its own time is the proof that no later one is missing.
		if item.Time < s.options.Since {
			s.beginAt(max(1, sequence-1))
		}
	case opensCutTrack && sequence > s.begin:
		s.beginAt(sequence)
	}
}

// beginAt moves the beginning. Tracks expire at different times, so in a long stream some rows before it may have been judged already.
func (s *stream) beginAt(sequence int64) {
	isFinal := s.options.Counts != nil // its caller has used the judged rows
	if s.based && (isFinal || sequence <= s.low) {
		return
	}
	if high := s.low + int64(len(s.rows)) - 1; len(s.rows) > 0 && sequence >= high+int64(s.options.Window) {
		s.judge(len(s.rows), true)
		s.rows, s.based = s.rows[:0], false
	}
	s.begin = sequence
	if a := &s.answer; a.From != 0 {
		a.Findings = slices.DeleteFunc(a.Findings, func(f Finding) bool { return f.To < sequence })
		a.Complete = !slices.ContainsFunc(a.Findings, func(f Finding) bool { return !f.Harmless() })
		a.From, a.More = 0, 0
	}
}

// count notes the records of a row that is being judged.
func (s *stream) count(at int) {
	row, a := s.rows[at], &s.answer
	s.passed += int64(len(row))
	switch {
	case s.low+int64(at) < a.From:
		a.Unverified += int64(len(row))
	case a.Since == 0 && s.path[at] != unlinked:
		a.Since = row[s.path[at]].time
	}
}

// checkSince keeps a forged record with an old time from moving the beginning past the demanded time.
func (s *stream) checkSince() {
	a := &s.answer
	if s.options.From == 0 && s.options.Since > 0 && a.From > 1 && a.Since >= s.options.Since {
		a.find(Finding{Kind: Gap, From: a.From - 1, To: a.From - 1, Detail: "no verified record is older than the demanded time"})
	}
}
