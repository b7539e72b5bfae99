package audit

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
)

// Seal signs the chain up to one item. A sink gives its JSON along with the item. The first item of a run is
// always sealed: a run that begins again behind its acknowledgement repeats items, and where the new ones
// differ (another version, another mask), the seal says that payhub itself went on from there.
type Seal struct {
	// Exporter is the stream's exporter; the partition stands in the record.
	Exporter string `json:"exporter"`
	// Run names one life of the exporter; it is drawn anew at each start.
	Run string `json:"run"`
	// First is the sequence of the run's first item.
	First int64 `json:"first"`
	// Time is when it was signed, ms since the epoch.
	Time int64 `json:"time"`
	// Restored stands at the first item after a backup was restored; nil on all others.
	Restored *Restored `json:"restored,omitempty"`
	// Gap stands at the first item after records that were never exported; nil on all others.
	Gap *Gap `json:"gap,omitempty"`
	// Signature is Ed25519 over Text.
	Signature []byte `json:"signature"`
}

// Restored marks where a stream parts from what payhub sent before it was restored from a backup: from the item on that
// has it, the records are others. See export.Restored for the fields.
type Restored struct {
	Backup   int64  `json:"backup"`
	Position int64  `json:"position"`
	Time     int64  `json:"time"`
	By       string `json:"by"`
}

// Gap is a range of positions, both included, whose records are not in the stream: the exporter was disabled, or the
// log no longer had them. Sequences do not show it, because they count only what was exported.
type Gap struct {
	From int64 `json:"from"`
	To   int64 `json:"to"`
}

// Text is what the signature covers: the seal, the partition and the link of the item it stands at.
func (s *Seal) Text(partition int32, at Link) []byte {
	text := fmt.Appendf(nil, "payhub audit 1\n%q %d %s %d %d\n%d %s", s.Exporter, partition, s.Run, s.First, s.Time, at.Sequence, at.Hash)
	if r := s.Restored; r != nil {
		text = fmt.Appendf(text, "\nrestored %d %d %d %q", r.Backup, r.Position, r.Time, r.By)
	}
	if g := s.Gap; g != nil {
		text = fmt.Appendf(text, "\ngap %d %d", g.From, g.To)
	}
	return text
}

// Valid tells whether the holder of a key made the seal for this link.
func (s *Seal) Valid(key ed25519.PublicKey, partition int32, at Link) bool {
	return ed25519.Verify(key, s.Text(partition, at), s.Signature)
}

// JSON writes the seal as sinks give it.
func (s *Seal) JSON() []byte {
	text, _ := json.Marshal(s) // strings, numbers and bytes: there is nothing to fail
	return text
}

// ParseSeal reads what JSON wrote.
func ParseSeal(text []byte) (*Seal, error) {
	s := &Seal{}
	if err := json.Unmarshal(text, s); err != nil {
		return nil, fmt.Errorf("audit: no seal: %w", err)
	}
	return s, nil
}
