package imported

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// MaxRows bounds the rows of a part, which is one request.
const MaxRows = 500

// Part is a piece of a file. The parts form a hash chain: the link of each covers its rows and the link of the next. So the approval of
// the first link covers every row, and the hub verifies each part without the others.
type Part struct {
	// Summary is set in the first part.
	Summary *Summary `json:"summary,omitempty"`
	Rows    []Row    `json:"rows"`
	Next    string   `json:"next"`
	// Correct is that of the [File].
	Correct bool `json:"correct,omitempty"`
}

// Summary is what an approver sees of a file. A dry run of that file prints the same.
type Summary struct {
	// Checksum is the link of the first part.
	Checksum  string `json:"checksum"`
	Rows      int    `json:"rows"`
	Committed int    `json:"committed"`
	Aborted   int    `json:"aborted"`
	InDoubt   int    `json:"inDoubt"`
	// WithoutRequestID counts the rows whose repeat cannot be recognized.
	WithoutRequestID int `json:"withoutRequestId"`
	// Rejected rows are in no other count.
	Rejected int `json:"rejected"`
	// Correct is true if the file may change final states.
	Correct bool `json:"correct"`
}

func (s *Summary) count(r Row) {
	s.Rows++
	switch r.State {
	case contract.Committed:
		s.Committed++
	case contract.Aborted:
		s.Aborted++
	default:
		s.InDoubt++
	}
	if r.RequestID == "" {
		s.WithoutRequestID++
	}
}

// Plan is what the first reading of a file leaves for the second.
type Plan struct {
	Summary
	// links has that of each part, and then the end of the chain.
	links []string
}

func digest(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:])
}

func encode(rows []Row) json.RawMessage {
	text, _ := json.Marshal(rows) // strings and numbers only
	return text
}

func link(rowsDigest, next string) string { return digest([]byte(rowsDigest + next)) }

// Check reads a file, and passes each invalid row to reject. The row has what could be read of it.
func Check(f File, reject func(line int, row Row, why error)) (*Plan, error) {
	p := &Plan{Summary: Summary{Correct: f.Correct}}
	var digests []string
	countRejection := func(line int, row Row, why error) {
		p.Rejected++
		reject(line, row, why)
	}
	err := f.cut(countRejection, func(rows []Row) error {
		for _, r := range rows {
			p.count(r)
		}
		digests = append(digests, digest(encode(rows)))
		return nil
	})
	// The end depends on the whole file and on Correct, so that two imports share no part, and the rows of the later one come last.
	p.links = append(slices.Clone(digests), digest(fmt.Append(nil, "end", p.Correct, strings.Join(digests, ""))))
	for i := len(digests) - 1; i >= 0; i-- {
		p.links[i] = link(digests[i], p.links[i+1])
	}
	p.Checksum = p.links[0]
	return p, err
}

var errChanged = errors.New("the file has changed while it was read")

// Send reads the file again, and passes each part to send, in order.
func (p *Plan) Send(f File, send func(Part) error) error {
	summary, links := &p.Summary, p.links
	err := f.cut(func(int, Row, error) {}, func(rows []Row) error {
		if len(links) < 2 || link(digest(encode(rows)), links[1]) != links[0] {
			return errChanged
		}
		part := Part{Summary: summary, Rows: rows, Next: links[1], Correct: p.Correct}
		summary, links = nil, links[1:]
		return send(part)
	})
	if err == nil && len(links) > 1 {
		return errChanged
	}
	return err
}

// cut visits the valid rows, MaxRows at a time. visit must not keep them.
func (f File) cut(reject func(line int, row Row, why error), visit func([]Row) error) error {
	var rows []Row
	err := f.read(func(line int, row Row, invalid error) error {
		if invalid != nil {
			reject(line, row, invalid)
			return nil
		}
		if rows = append(rows, row); len(rows) < MaxRows {
			return nil
		}
		full := rows
		rows = rows[:0]
		return visit(full)
	})
	if err != nil || len(rows) == 0 {
		return err
	}
	return visit(rows)
}
