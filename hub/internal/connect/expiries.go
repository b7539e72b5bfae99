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
	"github.com/payhub/payhub/hub/internal/server/telemetry"
	"github.com/payhub/payhub/internal/auth/guard"
)

// expiries are the keys and certificates that a node learns of while it runs. The zero value has none.
type expiries struct {
	mu      sync.Mutex
	sources []func(context.Context) []doctor.Expiry
}

func (e *expiries) add(source func(context.Context) []doctor.Expiry) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.sources = append(e.sources, source)
}

// read reads the sources in parallel, because some call a service.
func (e *expiries) read(ctx context.Context) []doctor.Expiry {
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

// watchPeerCertificate returns a function that is given each verified connection with a peer. The doctor and a metric then report the
// certificate that the peer showed last.
func watchPeerCertificate(n *node, peer string) func(*tls.ConnectionState) {
	var last atomic.Pointer[x509.Certificate]
	n.expiries.add(func(context.Context) []doctor.Expiry {
		c := last.Load()
		if c == nil {
			return nil
		}
		return []doctor.Expiry{{Kind: doctor.PeerCertificate, Name: peer, Created: c.NotBefore, Expires: c.NotAfter}}
	})
	if n.telemetry != nil { // a check of the configuration has none
		_ = n.telemetry.Metrics.Register(telemetry.ExpiryMetric("peer "+peer, func() time.Time { // a duplicate if two parts call one host
			if c := last.Load(); c != nil {
				return c.NotAfter
			}
			return time.Time{}
		}))
	}
	return func(state *tls.ConnectionState) {
		if state != nil && len(state.PeerCertificates) > 0 {
			last.Store(state.PeerCertificates[0])
		}
	}
}

// watchAPIKeys exports when each client loses its access. During a rotation a name has several keys, and the last one counts.
func watchAPIKeys(n *node) {
	n.telemetry.WatchAPIKeys(func() map[string]time.Time {
		keys, _ := guard.ReadValidKeys(n.Gateway.Security.APIKeys) // the guard and the doctor report a file that cannot be read
		last := map[string]time.Time{}
		for _, k := range keys {
			if k.Expires.After(last[k.Name]) {
				last[k.Name] = k.Expires
			}
		}
		for _, k := range keys {
			if k.Expires.IsZero() {
				delete(last, k.Name)
			}
		}
		return last
	})
}
