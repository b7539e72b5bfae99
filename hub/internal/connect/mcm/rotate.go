package mcm

import (
	"context"
	"crypto"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/jws"
)

// The steps of a rotation, around the time for which it is scheduled.
const (
	// quoteLead and transferLead are how long before it requests are held back. They cover the switch's queues and the nodes' clock skew.
	quoteLead    = 30 * time.Second
	transferLead = 15 * time.Second
	// uploadWindow is how long after it a node may upload the key. A rotation that misses it waits for the next day.
	uploadWindow = 15 * time.Second
	// noticeWindow is how long after it every node has seen an upload.
	noticeWindow = uploadWindow + ownKeyPoll + timeout
	// stragglers is how long after the propagation time a rejected signature still leads to a resend.
	stragglers = 5 * time.Minute

	ownKeyPoll = 10 * time.Second
	day        = 24 * time.Hour
)

// Rotation says how a DFSP's signing key is replaced.
type Rotation struct {
	Service
	FSPID string
	// Root returns the enrolled key, from which all later ones are derived.
	Root func() crypto.Signer
	// Days is the age at which a key is replaced; 0 is never. At is the time of day for that, after midnight UTC.
	Days int
	At   time.Duration
	// Propagation is the time that peers need to learn a key.
	Propagation time.Duration
	// File keeps the published entry across a restart. It may be empty.
	File string
	Log  *slog.Logger
	Now  func() time.Time
}

// OwnKey is the key that a DFSP signs with. It is safe for concurrent use.
//
// The Connection Manager's entry is the only state. A node signs with the key that the entry names, and derives it from the root key and
// the entry's creation time. Every node uploads the same key at the same scheduled time. So there is no leader, and a crash loses nothing.
type OwnKey struct {
	options Rotation
	client  *client
	path    string
	stored  stored[entry]

	mu    sync.Mutex
	state ownState // only Run changes it
}

type ownState struct {
	read      bool // the Connection Manager has responded since the start, or its stored entry stands in
	published entry
	// current is the last key of ours that was published, and previous the one before it.
	current, previous crypto.Signer
	created           time.Time
	// settled is when all peers should have the current key.
	settled time.Time
	// next is the key of the rotation at nextAt, derived from nextRoot.
	next, nextRoot crypto.Signer
	nextAt         time.Time
	problem        error
}

// NewOwnKey returns a key that follows the Connection Manager while Run runs.
func NewOwnKey(o Rotation) *OwnKey {
	k := &OwnKey{options: o, client: newClient(o.Service, o.Now), path: "/dfsps/" + url.PathEscape(o.FSPID) + "/jwscerts"}
	k.stored = stored[entry]{path: o.File, source: o.URL + k.path, log: o.Log}
	return k
}

func (k *OwnKey) snapshot() ownState {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.state
}

// Signing says how to sign now.
func (k *OwnKey) Signing() jws.Signing {
	s, now := k.snapshot(), k.options.Now()
	if !s.read && k.options.Days > 0 {
		return jws.Signing{Wait: time.Second}
	}
	if s.current == nil {
		return jws.Signing{Key: k.options.Root()}
	}
	signing := jws.Signing{Key: s.current, Recent: now.Before(s.settled.Add(stragglers))}
	if now.Before(s.settled) {
		signing.Other, signing.Wait = s.previous, s.settled.Sub(now)
		return signing
	}
	at := k.nextRotation(s, now)
	if at.IsZero() || at.Sub(now) > quoteLead {
		return signing
	}
	signing.Wait, signing.Draining = at.Add(noticeWindow).Sub(now), at.Sub(now) > transferLead
	if !signing.Draining && s.nextAt.Equal(at) { // another node may have uploaded it already
		signing.Other, signing.Recent = s.next, true
	}
	return signing
}

// due is the first scheduled time at which the current key is old enough; zero if it is not rotated.
func (k *OwnKey) due(s ownState) time.Time {
	if k.options.Days == 0 || s.current == nil {
		return time.Time{}
	}
	return k.scheduledFrom(s.created.Add(time.Duration(k.options.Days) * day))
}

// nextRotation is the time of the rotation that is under way, or else of the next one; zero if there is none.
func (k *OwnKey) nextRotation(s ownState, now time.Time) time.Time {
	due := k.due(s)
	if due.IsZero() || now.Before(due) {
		return due
	}
	return k.scheduledFrom(now.Add(-noticeWindow + time.Nanosecond))
}

// scheduledFrom returns the first time of day for rotations that is not before t.
func (k *OwnKey) scheduledFrom(t time.Time) time.Time {
	at := t.UTC().Truncate(day).Add(k.options.At)
	if at.Before(t) {
		return at.Add(day)
	}
	return at
}

// Run follows the published key and rotates it, until ctx ends.
func (k *OwnKey) Run(ctx context.Context) {
	for {
		before := k.snapshot()
		s := k.step(ctx, before)
		if ctx.Err() != nil {
			return
		}
		k.mu.Lock()
		k.state = s
		k.mu.Unlock()
		if s.problem != nil && before.problem == nil {
			k.options.Log.Warn("the signing key cannot be checked or rotated", "error", s.problem)
		}
		pause, now := ownKeyPoll, k.options.Now()
		if at := k.nextRotation(s, now); at.After(now) {
			pause = min(pause, at.Sub(now))
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

// step reads the published key, and uploads the next one if it is time.
func (k *OwnKey) step(ctx context.Context, s ownState) ownState {
	root := k.options.Root()
	s.problem = k.read(ctx, &s, root)
	if !s.read {
		k.adoptStored(&s, root)
	}
	at := k.nextRotation(s, k.options.Now())
	if s.problem != nil || at.IsZero() { // another's key is never overwritten
		return s
	}
	if !s.nextAt.Equal(at) || s.nextRoot != root {
		s.next, s.problem = deriveKey(root, k.options.FSPID, at.Unix())
		if s.problem != nil {
			return s
		}
		s.nextAt, s.nextRoot = at, root
	}
	since := k.options.Now().Sub(at)
	if since < 0 || since >= uploadWindow {
		return s
	}
	uploaded, err := k.upload(ctx, s.next, at, min(timeout, uploadWindow-since))
	if err != nil { // the next read shows whether it has arrived
		s.problem = fmt.Errorf("upload of the next key: %w", err)
		return s
	}
	k.adopt(&s, uploaded, s.next)
	return s
}

func (k *OwnKey) read(ctx context.Context, s *ownState, root crypto.Signer) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var published entry
	err := k.client.call(ctx, http.MethodGet, k.path, nil, &published)
	if errors.Is(err, errNotFound) {
		s.read = true
		return errors.New("the Connection Manager has no key of this DFSP; run payhub mojaloop enroll")
	}
	if err != nil {
		return err
	}
	s.read = true
	if s.current != nil && published.PublicKey == s.published.PublicKey {
		return nil
	}
	key := s.next
	if !published.isOf(key) {
		key, err = privateKeyOf(published, root, k.options.FSPID)
	}
	if err == nil {
		k.adopt(s, published, key)
	}
	return err
}

func (k *OwnKey) upload(ctx context.Context, key crypto.Signer, at time.Time, within time.Duration) (entry, error) {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	public, err := jws.MarshalPublicKey(key.Public())
	if err != nil {
		return entry{}, err
	}
	// The reference client takes a peer's key only if its createdAt has grown.
	body := entry{PublicKey: string(public), CreatedAt: float64(at.Unix())}
	return body, k.client.call(ctx, http.MethodPost, k.path, body, new(document))
}

// adoptStored continues with the key that this node used before its restart.
func (k *OwnKey) adoptStored(s *ownState, root crypto.Signer) {
	published, found := k.stored.load()
	if !found {
		return
	}
	if key, err := privateKeyOf(published, root, k.options.FSPID); err == nil { // otherwise the root key has been replaced
		s.read = true
		k.adopt(s, published, key)
	}
}

// adopt makes a published key the current one.
func (k *OwnKey) adopt(s *ownState, published entry, key crypto.Signer) {
	now := k.options.Now()
	k.stored.save(published)
	s.published, s.created = published, published.created()
	s.current, s.previous = key, s.current
	visible := now
	latestUpload := s.created.Add(uploadWindow)
	if s.previous == nil && latestUpload.Before(now) { // this node has just started, and has not seen the change
		visible = latestUpload
	}
	s.settled = visible.Add(k.options.Propagation)
	if s.previous == nil && k.options.Days > 0 && now.Before(s.settled) {
		// The node has started during a change. The previous key is this one, unless it was the root or a rotation was missed.
		before := s.created.Add(-time.Duration(k.options.Days) * day)
		s.previous, _ = deriveKey(k.options.Root(), k.options.FSPID, before.Unix()) // without it, responses have one signature
	}
	k.options.Log.Info("signing with the key that the Connection Manager has", "created", s.created)
}

// OwnKeyStatus is what operators see of the signing key.
type OwnKeyStatus struct {
	// Created is zero while the key is not known, and Next if no rotation is scheduled.
	Created, Next time.Time
	// Problem is nil if the key is the published one, and no rotation was missed.
	Problem error
}

// Status reports on the key.
func (k *OwnKey) Status() OwnKeyStatus {
	s, now := k.snapshot(), k.options.Now()
	status := OwnKeyStatus{Created: s.created, Next: k.nextRotation(s, now), Problem: s.problem}
	if due := k.due(s); status.Problem == nil && status.Next.After(due) {
		status.Problem = fmt.Errorf("the rotation has been due since %s", due.Format(time.DateOnly))
	}
	return status
}
