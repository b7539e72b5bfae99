package simhub

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
)

// The kinds of faults. What the hub is told about a message when it arrives: slow, unanswered, unavailable. What it does to one that it
// sends: late, double, lost, reordered, contradictory, wrong-signature, wrong-fulfilment, quirks. What it does to a transfer: expired,
// lost-fulfilment.
const (
	Slow            = "slow"             // the HTTP answer comes after Delay
	Unanswered      = "unanswered"       // the message is taken, and the connection closed without an answer
	Unavailable     = "unavailable"      // 503, and the message is not taken
	Late            = "late"             // delivered after Delay
	Double          = "double"           // delivered twice, the second time after Delay
	Lost            = "lost"             // never delivered
	Reordered       = "reordered"        // delivered after the next message to the same FSP, at the latest after Delay
	Contradictory   = "contradictory"    // delivered, and after Delay the hub says the opposite
	WrongSignature  = "wrong-signature"  // delivered with a signature of something else
	WrongFulfilment = "wrong-fulfilment" // PUT /transfers delivered with a fulfilment of something else
	Expired         = "expired"          // POST /transfers: forwarded, and after Delay the hub says that it has expired
	Quirks          = "quirks"           // the switch's own message is delivered with the deviations of Mojaloop's services
	LostFulfilment  = "lost-fulfilment"  // PUT /bulkTransfers: accepted, but one transfer's fulfilment is dropped, so it expires
)

var (
	arrivalKinds  = []string{Slow, Unanswered, Unavailable}
	deliveryKinds = []string{Late, Double, Lost, Reordered, Contradictory, WrongSignature, WrongFulfilment, Expired, Quirks}
	bulkPartKinds = []string{LostFulfilment}
)

// Kinds are all kinds of faults.
func Kinds() []string { return slices.Concat(deliveryKinds, arrivalKinds, bulkPartKinds) }

// Fault says what goes wrong with which messages, and how often. A condition that is empty fits every message.
type Fault struct {
	ID       string `json:"id"` // given by Add when it is empty
	Kind     string `json:"kind"`
	Method   string `json:"method,omitempty"`
	Resource string `json:"resource,omitempty"`
	// Error picks callbacks to …/error (true) or all others (false); absent both.
	Error *bool  `json:"error,omitempty"`
	From  string `json:"from,omitempty"` // FSP ids
	To    string `json:"to,omitempty"`
	// Amount picks messages about a transfer of this amount, as text: the script of a staging area.
	Amount string `json:"amount,omitempty"`
	// Share is the part of the fitting messages that it hits, above 0 up to 1, chosen by seed and message; Count how many of the next
	// ones. One of them is given.
	Share float64 `json:"share,omitempty"`
	Count int     `json:"count,omitempty"`
	Seed  uint64  `json:"seed,omitempty"`
	Delay string  `json:"delay,omitempty"` // such as 2s; default 5s, and nothing with double
	// Seen and Hit count the fitting messages and those that it hit. They are answers only.
	Seen int `json:"seen"`
	Hit  int `json:"hit"`

	delay time.Duration
}

// subject is a message as faults see it.
type subject struct {
	method, from, to, path, amount string
	resource                       fspiop.Resource
	isError, fromSwitch            bool
}

// Plan is what goes wrong. The first fault that hits a message counts. It is safe for concurrent use. Which messages a share hits
// depends on the seed and on the message (and on how often it was sent before), not on what else is under way.
type Plan struct {
	seed uint64

	mu     sync.Mutex
	faults []*Fault
	named  int
	times  map[string]uint64
}

func newPlan(seed uint64) *Plan { return &Plan{seed: seed, times: map[string]uint64{}} }

// mostTimes bounds the memory of what was sent before; then counting begins anew.
const mostTimes = 100000

// none tells whether nothing goes wrong: then messages need not be read for their subjects.
func (p *Plan) none() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.faults) == 0
}

// decide finds what goes wrong with a message at a stage.
func (p *Plan) decide(kinds []string, s subject) (kind string, delay time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.faults) == 0 {
		return "", 0
	}
	what := strings.Join([]string{kinds[0], s.method, s.from, s.to, s.path}, " ")
	if len(p.times) >= mostTimes {
		clear(p.times)
	}
	p.times[what]++
	for _, f := range p.faults {
		if !slices.Contains(kinds, f.Kind) || !f.fits(s) {
			continue
		}
		f.Seen++
		hit := f.Hit < f.Count
		if f.Count == 0 {
			hit = dice(p.seed, f.Seed, f.ID, what, p.times[what]) < f.Share
		}
		if hit {
			f.Hit++
			return f.Kind, f.delay
		}
	}
	return "", 0
}

func (f *Fault) fits(s subject) bool {
	return (f.Method == "" || f.Method == s.method) && (f.Resource == "" || f.Resource == string(s.resource)) &&
		(f.Error == nil || *f.Error == s.isError) && (f.From == "" || f.From == s.from) && (f.To == "" || f.To == s.to) &&
		(f.Amount == "" || f.Amount == s.amount) &&
		(f.Kind != WrongFulfilment || s.resource == fspiop.Transfers && s.method == http.MethodPut && !s.isError) &&
		(f.Kind != Contradictory || s.method == http.MethodPut || s.method == http.MethodPatch) &&
		(f.Kind != Quirks || s.fromSwitch) &&
		(f.Kind != Expired || s.resource == fspiop.Transfers && s.method == http.MethodPost)
}

// dice is a number from 0 up to 1 that only its arguments decide.
func dice(seed, faultSeed uint64, id, what string, times uint64) float64 {
	h := sha256.New()
	_ = binary.Write(h, binary.BigEndian, []uint64{seed, faultSeed, times}) // a hash takes everything
	h.Write([]byte(id + "\x00" + what))
	return float64(binary.BigEndian.Uint64(h.Sum(nil))>>11) / (1 << 53)
}

// Add puts a fault at the end of the plan and gives it an id when it has none. The error says what is wrong with it.
func (p *Plan) Add(f Fault) (Fault, error) {
	if err := f.check(); err != nil {
		return Fault{}, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if f.ID == "" {
		p.named++
		f.ID = fmt.Sprintf("fault-%d", p.named)
	}
	if slices.ContainsFunc(p.faults, func(other *Fault) bool { return other.ID == f.ID }) {
		return Fault{}, fmt.Errorf("there is a fault %q already", f.ID)
	}
	p.faults = append(p.faults, &f)
	return f, nil
}

// Replace sets the whole plan; counting begins anew. When one of the faults is wrong nothing changes.
func (p *Plan) Replace(faults []Fault) error {
	next := newPlan(p.seed)
	for i, f := range faults {
		if _, err := next.Add(f); err != nil {
			return fmt.Errorf("fault %d: %w", i+1, err)
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.faults, p.named, p.times = next.faults, next.named, next.times
	return nil
}

// Remove takes a fault out of the plan; false when there is none with this id.
func (p *Plan) Remove(id string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	before := len(p.faults)
	p.faults = slices.DeleteFunc(p.faults, func(f *Fault) bool { return f.ID == id })
	return len(p.faults) < before
}

// List is the plan, in the order in which it is asked, with what it did so far.
func (p *Plan) List() []Fault {
	p.mu.Lock()
	defer p.mu.Unlock()
	list := make([]Fault, 0, len(p.faults))
	for _, f := range p.faults {
		list = append(list, *f)
	}
	return list
}

// check reads a fault as it was given.
func (f *Fault) check() error {
	if !slices.Contains(Kinds(), f.Kind) {
		return fmt.Errorf("kind %q is not one of %s", f.Kind, strings.Join(Kinds(), ", "))
	}
	if f.Resource != "" && !slices.Contains(fspiop.Resources(), fspiop.Resource(f.Resource)) {
		return fmt.Errorf("resource %q is not part of the API", f.Resource)
	}
	if f.Method != "" && !slices.Contains([]string{"GET", "POST", "PUT", "PATCH", "DELETE"}, f.Method) {
		return fmt.Errorf("method %q is not part of the API (use upper case)", f.Method)
	}
	if f.Count < 0 || (f.Count > 0) == (f.Share != 0) || f.Count == 0 && !(f.Share > 0 && f.Share <= 1) {
		return fmt.Errorf("a fault needs either a count above 0, or a share above 0 and at most 1")
	}
	f.delay = 5 * time.Second
	if f.Kind == Double {
		f.delay = 0
	}
	if f.Delay != "" {
		delay, err := time.ParseDuration(f.Delay)
		if err != nil || delay < 0 {
			return fmt.Errorf("delay %q is not a duration such as 2s", f.Delay)
		}
		f.delay = delay
	}
	f.Seen, f.Hit = 0, 0
	return nil
}
