package connect

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/hub/internal/operators/doctor"
)

// Expiries are the keys and certificates that a node learns of while it runs. The zero value has none.
type Expiries struct {
	mu      sync.Mutex
	sources []func(context.Context) []doctor.Expiry
}

// Add adds a source.
func (e *Expiries) Add(source func(context.Context) []doctor.Expiry) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.sources = append(e.sources, source)
}

// Read reads the sources in parallel, because some call a service.
func (e *Expiries) Read(ctx context.Context) []doctor.Expiry {
	e.mu.Lock()
	sources := slices.Clone(e.sources)
	e.mu.Unlock()
	lists := make([][]doctor.Expiry, len(sources))
	var reading sync.WaitGroup
	for i, source := range sources {
		reading.Go(func() { lists[i] = source(ctx) })
	}
	reading.Wait()
	return slices.Concat(lists...)
}

// WatchPeerCertificate returns a function that is given each verified connection with a peer. The doctor and a metric then report the
// certificate that the peer showed last.
func (n Node) WatchPeerCertificate(peer string) func(*tls.ConnectionState) {
	var last atomic.Pointer[x509.Certificate]
	n.Expiries.Add(func(context.Context) []doctor.Expiry {
		c := last.Load()
		if c == nil {
			return nil
		}
		return []doctor.Expiry{{Kind: doctor.PeerCertificate, Name: peer, Created: c.NotBefore, Expires: c.NotAfter}}
	})
	n.WatchExpiry("peer "+peer, func() time.Time {
		if c := last.Load(); c != nil {
			return c.NotAfter
		}
		return time.Time{}
	})
	return func(state *tls.ConnectionState) {
		if state != nil && len(state.PeerCertificates) > 0 {
			last.Store(state.PeerCertificates[0])
		}
	}
}
