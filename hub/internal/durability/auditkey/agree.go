package auditkey

import (
	"context"
	"crypto/ed25519"
	"crypto/hpke"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// CallName is the call between nodes that Ring.Respond serves.
const CallName = "audit.key"

// Cluster is how a node reaches the others.
type Cluster struct {
	// Self is this node's server id. Members returns the ids of all nodes, in the same order on each.
	Self    string
	Members func() []string
	Call    func(ctx context.Context, server, name string, body []byte) ([]byte, error)
}

// message is both request and response.
type message struct {
	State  state `json:"state"`
	Needed bool  `json:"needed"`
	// Recipient is the caller's one-time HPKE key, and Sealed the audit key's seed encrypted to it: the link between
	// nodes may be plain text.
	Recipient []byte `json:"recipient,omitempty"`
	Sealed    []byte `json:"sealed,omitempty"`
}

const (
	callTimeout = 2 * time.Second
	// firstBackoff and maxBackoff bound the time between two rounds of exchange.
	firstBackoff, maxBackoff = 20 * time.Millisecond, 30 * time.Second
	// quorumAfter is how long the first key waits for all members to respond. After that a majority is enough.
	quorumAfter = 10 * time.Second
)

// Respond serves another node's call. Only a caller that is a cluster member gets the private key.
func (r *Ring) Respond(member bool, body []byte) ([]byte, error) {
	var request message
	if err := json.Unmarshal(body, &request); err != nil {
		return nil, err
	}
	key, own := r.snapshot()
	response := message{State: own, Needed: r.config.Needed}
	if member && own.outranks(&request.State) {
		recipient, err := hpke.MLKEM768X25519().NewPublicKey(request.Recipient)
		if err == nil {
			response.Sealed, err = hpke.Seal(recipient, hpke.HKDFSHA256(), hpke.AES256GCM(), []byte(CallName), key.Seed())
		}
		if err != nil {
			return nil, err
		}
	}
	if own.learn(request.State.Known...) || request.State.outranks(&own) {
		r.wakeUp()
	}
	return json.Marshal(response)
}

func (r *Ring) wakeUp() {
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// Run keeps the node's key in agreement with the cluster until the context ends. It calls replaced when a key that
// exporters may be using has been replaced.
func (r *Ring) Run(ctx context.Context, c Cluster, replaced func()) {
	began := r.config.Now()
	for backoff := firstBackoff; ; backoff = min(2*backoff, maxBackoff) {
		before := r.Key()
		if err := r.round(ctx, c, r.config.Now().Sub(began) >= quorumAfter); err != nil && ctx.Err() == nil {
			r.config.Log.Error("the nodes do not agree on the audit key; retrying", "error", err)
		}
		after := r.Key()
		if after == nil && r.config.Needed {
			backoff = min(backoff, time.Second)
		}
		if after != nil && !after.Equal(before) {
			if before != nil {
				r.config.Log.Warn("this node now signs with the cluster's audit key; payhub audit key prints all keys that have signed")
				replaced()
			}
			continue // tell the others at once
		}
		select {
		case <-ctx.Done():
			return
		case <-r.wake:
			backoff = firstBackoff
			time.Sleep(firstBackoff) // two nodes that cannot agree must not wake each other in a tight loop
		case <-time.After(backoff):
		}
	}
}

// round exchanges states with all members. It adopts the best key, or creates the first one.
func (r *Ring) round(ctx context.Context, c Cluster, quorumSuffices bool) error {
	recipient, err := hpke.MLKEM768X25519().GenerateKey()
	if err != nil {
		return err
	}
	_, own := r.snapshot()
	members := c.Members()
	responses := exchange(ctx, c, members, message{State: own, Needed: r.config.Needed, Recipient: recipient.PublicKey().Bytes()})
	best, creator, responded, grew := &message{State: own}, "", 0, false
	var conflict error
	for i, m := range responses {
		if m == nil {
			continue
		}
		responded++
		grew = own.learn(m.State.Known...) || grew
		if m.State.outranks(&best.State) {
			best = m
		}
		if m.Needed && creator == "" {
			creator = members[i]
		}
		if own.Configured && m.State.Configured && !own.Current.Equal(m.State.Current) {
			conflict = fmt.Errorf("audit.key names another key on node %s: give all nodes the same file, or remove the setting", members[i])
		}
	}
	if grew {
		if err := r.store(own); err != nil {
			return err
		}
	}
	switch {
	case best.Sealed != nil:
		seed, err := hpke.Open(recipient, hpke.HKDFSHA256(), hpke.AES256GCM(), []byte(CallName), best.Sealed)
		if err != nil || len(seed) != ed25519.SeedSize {
			return errors.Join(errors.New("the key that another node sent cannot be decrypted"), err)
		}
		return r.adopt(ed25519.NewKeyFromSeed(seed), best.State)
	case best.State.Current == nil && creator == c.Self && (responded == len(members) || quorumSuffices && 2*responded > len(members)):
		_, key, err := ed25519.GenerateKey(nil)
		if err != nil {
			return err
		}
		return r.adopt(key, state{Created: r.config.Now().UnixMilli()})
	}
	return conflict
}

// exchange sends a request to all members at once. The response of one that could not be reached is nil.
func exchange(ctx context.Context, c Cluster, members []string, request message) []*message {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	body, _ := json.Marshal(request) // numbers and bytes cannot fail
	responses := make([]*message, len(members))
	var calls sync.WaitGroup
	for i, server := range members {
		if server == c.Self {
			responses[i] = &request
			continue
		}
		calls.Go(func() {
			var response message
			text, err := c.Call(ctx, server, CallName, body)
			// A node of an earlier version does not know the call. It takes no part, and must not be waited for.
			if status.Code(err) == codes.Unimplemented || err == nil && json.Unmarshal(text, &response) == nil {
				responses[i] = &response
			}
		})
	}
	calls.Wait()
	return responses
}
