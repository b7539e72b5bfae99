package verify

import "fmt"

// Kind says what a finding is about.
type Kind string

// What is wrong: the sink does not hold what payhub sent.
const (
	// Gap are items that are missing, or records before an item that were never exported.
	Gap Kind = "gap"
	// Altered is an item whose text is not what was sent. Where no seal stands between, it may be any of a range.
	Altered Kind = "altered"
	// Rewritten is a chain that somebody without the key has made.
	Rewritten Kind = "rewritten"
	// Added is an item that payhub did not send.
	Added Kind = "added"
	// Disordered is an item that does not stand where it was written: it changed places with another.
	Disordered Kind = "disordered"
	// Truncated is a missing end: the engine knows that more was delivered.
	Truncated Kind = "truncated"
	// Unreadable is something in the sink that is no item.
	Unreadable Kind = "unreadable"
)

// What is harmless.
const (
	// Repeated are items that came more than once, equal each time.
	Repeated Kind = "repeated"
	// Continued is where payhub went on after a restart and sent again, in other words, what may have been there.
	Continued Kind = "continued"
	// Restored is where payhub went on from a backup: what it had sent from there on before is another history.
	Restored Kind = "restored"
	// Unproven are items that no seal covers: a delivery that is under way, or was cut off by a restart after which
	// the same records were sent in other words. They prove nothing: what counts is the sealed text beside them.
	Unproven Kind = "unproven"
)

// Finding is something that a reader of a stream should know.
type Finding struct {
	Kind Kind `json:"kind"`
	// From and To are sequences, both included.
	From int64 `json:"from,omitempty"`
	To   int64 `json:"to,omitempty"`
	// Detail says more; it may be empty.
	Detail string `json:"detail,omitempty"`
}

// Harmless tells whether the stream is whole in spite of the finding.
func (f *Finding) Harmless() bool {
	return f.Kind == Repeated || f.Kind == Continued || f.Kind == Restored || f.Kind == Unproven
}

// String words the finding for people.
func (f *Finding) String() string {
	at := fmt.Sprint(f.From)
	if f.To > f.From {
		at = fmt.Sprintf("%d to %d", f.From, f.To)
	}
	text := map[Kind]string{
		Gap:        "gap at " + at + ": missing",
		Altered:    "altered at " + at,
		Rewritten:  "chain rewritten without the key at " + at,
		Added:      "added at " + at + ": payhub did not send it",
		Disordered: "swapped at " + at + ": it is not at the position where it was written",
		Truncated:  "end missing: " + at + " was delivered and is missing",
		Unreadable: "unreadable",
		Repeated:   "repeated at " + at + ": equal, harmless",
		Continued:  "run continued at " + at + " after a restart, signed by payhub",
		Restored:   "restored at " + at + ", signed by payhub",
		Unproven:   "not covered by a seal: " + at,
	}[f.Kind]
	if f.Detail != "" {
		text += ": " + f.Detail
	}
	return text
}

// Stream is the answer about one stream.
type Stream struct {
	// Exporter and Partition name it.
	Exporter  string `json:"exporter"`
	Partition int32  `json:"partition"`
	// Complete tells that nothing is wrong from From to To.
	Complete bool `json:"complete"`
	// From and To are the first and the last sequence that are proven; 0 if none is.
	From int64 `json:"from"`
	To   int64 `json:"to"`
	// Since is the time of the first record that is verified, in ms since the epoch.
	Since int64 `json:"since,omitempty"`
	// Unverified counts the records before From that were read. Nothing shows that they are complete or unaltered.
	Unverified int64 `json:"unverified,omitempty"`
	// Head is the last sequence that the engine knows to be delivered; 0 if it was not asked.
	Head int64 `json:"head,omitempty"`
	// Items counts what was read, repeats too.
	Items int64 `json:"items"`
	// Findings are in the order in which they were found, at most 1,000 of them; More counts the others.
	Findings []Finding `json:"findings"`
	More     int64     `json:"more,omitempty"`
}

// Report is the answer about all streams.
type Report struct {
	// Complete tells that nothing is wrong with any of them.
	Complete bool     `json:"complete"`
	Streams  []Stream `json:"streams"`
	// Astray is what belongs to no stream.
	Astray []Finding `json:"astray,omitempty"`
}

// maxFindings bounds the findings that are kept of a stream.
const maxFindings = 1000

// find notes a finding; one that goes on where the last one of its kind ended makes that longer.
func (s *Stream) find(f Finding) {
	for i := len(s.Findings) - 1; i >= max(0, len(s.Findings)-8); i-- {
		last := &s.Findings[i]
		next := f.From <= last.To+1 || f.Kind == Unproven // of a delivery that is under way, any may be there
		if last.Kind == f.Kind && last.Detail == f.Detail && next && f.From >= last.From {
			last.To = max(last.To, f.To)
			return
		}
	}
	if !f.Harmless() {
		s.Complete = false
	}
	if len(s.Findings) >= maxFindings {
		s.More++
		return
	}
	s.Findings = append(s.Findings, f)
}
