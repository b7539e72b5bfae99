// Package submission sends the payouts of a rail in sets. See docs/adr/0057-submissions.md.
//
// A payout waits in its own journal, and the executor lists it in a gathering with [Service.Join]. Each hub node runs [Queue.Run], which
// takes a submission through these steps:
//
//  1. Close the gathering, and append a seal to the journal of each listed payout that still waits.
//  2. Store the members.
//  3. Record each copy, and then send it.
//  4. Give responses, doubts and operators' decisions to the members, until each has an outcome.
//
// The state of a submission is a register. An entry is appended only at the sequence number that its writer has read, so any number of
// nodes can work on one submission, and a node can stop at any point.
package submission

import (
	"context"
	"crypto/rand"
	"errors"
	"sync"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/internal/payment"
)

// The namespaces of the registers.
const (
	apiState   = "submission"
	apiIndex   = "submission.index"
	apiJoined  = "submission.joined"
	apiBlob    = "submission.blob"
	apiFetched = "submission.fetched"
	apiFiles   = "submission.files"
	apiStored  = "submission.stored"
	apiDebits  = "submission.debits"
)

// ErrNoSubmissions means that a rail takes its payouts one by one.
var ErrNoSubmissions = errors.New("the rail takes no submissions")

// Batches are what a submission needs to know about the batches of its members.
type Batches interface {
	// IsFed reports whether each row of a batch has joined, is pending elsewhere, or has ended.
	IsFed(ctx context.Context, tenant, id string) (bool, error)
	// MaySend reports whether a payout may be sent now. It fails while the payer's ledger is stopped.
	MaySend(ctx context.Context, terms payment.Terms) (bool, error)
}

// Service has a queue for each rail that may take submissions.
type Service struct{ queues []*Queue }

// Queue has the submissions of one rail.
type Queue struct {
	on      *places.Configured
	batches Batches
	// node tells this queue's entries from those of other nodes.
	node string
	// callbacks is nil on a node without the role hub.
	callbacks *places.Callbacks

	catalog    catalog[listing]
	heldDebits catalog[heldDebit]
	// files is nil unless the rail is a rail.Mailbox.
	files *storedFiles
	// gatherings are those that this node has last joined.
	gatherings   map[Group]*gathering
	gatheringsMu sync.Mutex
	// followers has a *follower for each submission that has not ended, by id.
	followers sync.Map
	opened    alarm
}

// New returns a service that has read nothing yet.
func New(rails places.Set, batches Batches) *Service {
	s := &Service{}
	for _, on := range rails {
		if _, submits := on.Rail.(rail.Submitter); submits {
			s.queues = append(s.queues, newQueue(on, batches))
		}
	}
	return s
}

func newQueue(on *places.Configured, batches Batches) *Queue {
	q := &Queue{on: on, batches: batches, node: newToken(), gatherings: map[Group]*gathering{}, opened: newAlarm()}
	q.catalog.api, q.heldDebits.api = apiIndex, apiDebits
	if provider, fetches := on.Rail.(rail.Mailbox); fetches {
		q.files = &storedFiles{queue: q, provider: provider, names: catalog[fileName]{api: apiFiles}, unsaved: map[string]rail.File{}}
	}
	return q
}

// Connect lets the queues reach payments and the inbox. It must precede [Queue.Run] and the requests of operators.
func (s *Service) Connect(callbacks *places.Callbacks) {
	for _, q := range s.queues {
		q.callbacks = callbacks
	}
}

// All returns the queues. The service may be nil.
func (s *Service) All() []*Queue {
	if s == nil {
		return nil
	}
	return s.queues
}

// Find returns nil if the rail cannot take submissions.
func (s *Service) Find(at payment.Place) *Queue {
	for _, q := range s.All() {
		if q.on.Place == at {
			return q
		}
	}
	return nil
}

// Place names the queue's rail.
func (q *Queue) Place() payment.Place { return q.on.Place }

// capabilities returns those of a rail that takes submissions, or ErrNoSubmissions.
func (q *Queue) capabilities(ctx context.Context) (rail.Capabilities, error) {
	can, err := q.on.Capabilities(ctx)
	if err != nil {
		return can, err
	}
	if can.Submissions == nil {
		return can, ErrNoSubmissions
	}
	return can, can.Submissions.Validate()
}

func (q *Queue) register(api, name string) register.Register {
	return register.Register{Engine: q.on.Engine, Key: sdk.OnceKey{Tenant: q.on.Place.Tenant, API: api, Key: q.on.Place.Rail + "/" + name}}
}

// identity names the system that the rail calls now.
func (q *Queue) identity(ctx context.Context) string {
	identity, _ := places.OfRail(q.on, "").Identify(ctx) // that of a rail cannot fail
	return identity
}

// newToken returns 70 random bits as letters and digits.
func newToken() string { return rand.Text()[:14] }
