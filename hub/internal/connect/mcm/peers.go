// Package mcm is a client of Mojaloop's Connection Manager. Enroll onboards a DFSP, Follow tracks the participants' JWS keys,
// and [OwnKey] rotates the DFSP's own.
//
// Each node reads the keys itself, and stores them. A participant signs with a new key as soon as it has uploaded it, so polling alone
// would reject its first messages. The caller therefore calls Refresh when a signature does not verify, and then verifies once more.
package mcm

import (
	"context"
	"crypto"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/jws"
)

const (
	// maxAge is the age of the list at which its use starts a read in the background. That is how a withdrawn key is noticed.
	maxAge = time.Minute
	// overlap is how long a replaced key stays valid, for the messages that the switch still has queued.
	overlap = 10 * time.Minute

	timeout = 5 * time.Second

	peersPath = "/dfsps/jwscerts"
)

// Options say where the keys are.
type Options struct {
	Service
	// Spacing is the least time between two reads. It limits the load that invalid signatures can cause.
	Spacing time.Duration
	// Local are keys that are valid besides the Connection Manager's. It may be nil.
	Local jws.Keys
	// File keeps the keys across a restart. It may be empty.
	File string
	Log  *slog.Logger
	Now  func() time.Time
}

// Peers are the participants' public keys. It is safe for concurrent use.
type Peers struct {
	options    Options
	client     *client
	stored     stored[[]entry]
	life       context.Context
	end        context.CancelFunc
	background sync.WaitGroup

	mu      sync.Mutex
	peers   map[string]peer // nil until there is a list
	problem error           // of the last read
	started time.Time       // of the last read
	next    *read           // the read that has not started yet, which callers share
	last    *read
}

type peer struct {
	pem               string
	current, previous []crypto.PublicKey
	created, replaced time.Time
}

// read is one request for the list. err is set before done is closed.
type read struct {
	done chan struct{}
	err  error
}

// Follow returns keys that are read when they are first needed. Close it at the end.
func Follow(o Options) *Peers {
	p := &Peers{options: o, client: newClient(o.Service, o.Now)}
	p.stored = stored[[]entry]{path: o.File, source: o.URL + peersPath, log: o.Log}
	if entries, found := p.stored.load(); found {
		p.adopt(entries)
	}
	p.life, p.end = context.WithCancel(context.Background())
	return p
}

// Close ends the reads.
func (p *Peers) Close() {
	p.mu.Lock()
	p.end()
	p.mu.Unlock()
	p.background.Wait()
	p.options.Client.CloseIdleConnections()
}

// Keys returns the keys that are known now, without waiting.
func (p *Peers) Keys(fspID string) []crypto.PublicKey {
	var local []crypto.PublicKey
	if p.options.Local != nil {
		local = p.options.Local.Keys(fspID)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	now, known := p.options.Now(), p.peers[fspID]
	if now.Sub(p.started) >= maxAge {
		p.schedule()
	}
	if now.Sub(known.replaced) >= overlap {
		known.previous = nil
	}
	return slices.Concat(known.current, known.previous, local)
}

// Refresh waits for a read that starts after the call. After an error the known keys stay valid.
func (p *Peers) Refresh(ctx context.Context) error {
	p.mu.Lock()
	r := p.schedule()
	p.mu.Unlock()
	select {
	case <-r.done:
		return r.err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Run keeps the stored keys current while no messages arrive, until ctx ends.
func (p *Peers) Run(ctx context.Context) {
	for {
		_ = p.Refresh(ctx) // Problem reports it
		select {
		case <-ctx.Done():
			return
		case <-time.After(maxAge):
		}
	}
}

// Problem returns the error of the last read.
func (p *Peers) Problem() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.problem
}

// Health fails if no signature can be verified.
func (p *Peers) Health(ctx context.Context) error {
	p.mu.Lock()
	known := p.peers != nil
	p.mu.Unlock()
	if known || p.options.Local != nil {
		return nil
	}
	return p.Refresh(ctx)
}

// schedule returns the next read. The lock is held.
func (p *Peers) schedule() *read {
	if p.next != nil {
		return p.next
	}
	r, preceding := &read{done: make(chan struct{}), err: p.life.Err()}, p.last
	if r.err != nil {
		close(r.done)
		return r
	}
	p.next, p.last = r, r
	p.background.Go(func() {
		defer close(r.done)
		if preceding != nil {
			<-preceding.done
		}
		p.awaitTurn()
		r.err = p.load()
		p.mu.Lock()
		p.problem = r.err
		p.mu.Unlock()
		if r.err != nil {
			p.options.Log.Warn("the Connection Manager's keys cannot be read; the known keys stay in use", "error", r.err)
		}
	})
	return r
}

func (p *Peers) awaitTurn() {
	p.mu.Lock()
	wait := min(p.options.Spacing, p.started.Add(p.options.Spacing).Sub(p.options.Now()))
	p.mu.Unlock()
	select {
	case <-time.After(wait):
	case <-p.life.Done():
	}
	p.mu.Lock()
	p.next, p.started = nil, p.options.Now()
	p.mu.Unlock()
}

// entry is a participant's JWS key at the Connection Manager.
type entry struct {
	DFSPID    string `json:"dfspId,omitempty"`
	PublicKey string `json:"publicKey"`
	// CreatedAt is in seconds since 1970. The Connection Manager returns whatever a participant has uploaded.
	CreatedAt any `json:"createdAt,omitempty"`
}

// created is the start of 1970 for an entry without a valid time.
func (e entry) created() time.Time {
	const year9999 = 253370764800
	seconds, _ := e.CreatedAt.(float64)
	if seconds < 0 || seconds > year9999 {
		seconds = 0
	}
	return time.Unix(int64(seconds), 0).UTC()
}

// PeerKey describes a participant's key.
type PeerKey struct {
	FSPID string
	// Created is zero if the participant has not given it. Expires is zero unless the key is in a certificate.
	Created, Expires time.Time
}

// List returns the keys of the last read, in the order of their participants' names.
func (p *Peers) List() []PeerKey {
	p.mu.Lock()
	defer p.mu.Unlock()
	var list []PeerKey
	for _, id := range slices.Sorted(maps.Keys(p.peers)) {
		known := p.peers[id]
		key := PeerKey{FSPID: id, Expires: expiryOf(known.pem)}
		if known.created.Unix() > 0 {
			key.Created = known.created
		}
		list = append(list, key)
	}
	return list
}

func (p *Peers) load() error {
	ctx, cancel := context.WithTimeout(p.life, timeout)
	defer cancel()
	var entries []entry
	if err := p.client.call(ctx, http.MethodGet, peersPath, nil, &entries); err != nil {
		return err
	}
	p.adopt(entries)
	p.stored.save(entries)
	return nil
}

func (p *Peers) adopt(entries []entry) {
	p.mu.Lock()
	defer p.mu.Unlock()
	peers := make(map[string]peer, len(entries))
	for _, e := range entries {
		if _, listed := peers[e.DFSPID]; listed { // the scheme's own participants precede those that a proxy has registered
			continue
		}
		known := p.peers[e.DFSPID]
		if known.pem != e.PublicKey {
			keys, err := jws.ParsePublicKeys([]byte(e.PublicKey))
			if err != nil {
				p.options.Log.Warn("a participant's key at the Connection Manager is unusable", "fspId", e.DFSPID, "error", err)
			}
			known = peer{pem: e.PublicKey, current: keys, previous: known.current, replaced: p.options.Now()}
		}
		known.created = e.created()
		peers[e.DFSPID] = known
	}
	p.peers = peers
}
