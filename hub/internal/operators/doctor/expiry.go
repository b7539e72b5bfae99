package doctor

import (
	"cmp"
	"slices"
	"time"
)

// The kinds of what expires.
const (
	FileCertificate = "certificate"     // in the file of a setting: the node's own, or a CA
	PeerCertificate = "peerCertificate" // shown by another system in a handshake
	APIKey          = "apiKey"
	SigningKey      = "signingKey" // a tenant's JWS key, which expires at its next rotation
	PeerKey         = "peerKey"    // another participant's JWS key
)

// Expiry is the lifetime of a certificate or a key. A time is zero if there is none, or if it is not known.
type Expiry struct {
	Kind, Name       string
	Created, Expires time.Time
	// Problem says why a JWS key cannot be read or rotated.
	Problem error
}

// Expiries lists all certificates and keys, the first to expire first.
func Expiries(f Facts) []Expiry {
	list := slices.Clone(f.Learned)
	for _, c := range f.Certificates {
		list = append(list, Expiry{Kind: FileCertificate, Name: c.Setting, Expires: c.Expires})
	}
	for _, k := range f.Keys {
		list = append(list, Expiry{Kind: APIKey, Name: k.Name, Expires: k.Expires})
	}
	never := time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)
	slices.SortFunc(list, func(a, b Expiry) int {
		byExpiry := cmp.Or(a.Expires, never).Compare(cmp.Or(b.Expires, never))
		return cmp.Or(byExpiry, cmp.Compare(b.Kind, a.Kind), cmp.Compare(a.Name, b.Name), a.Created.Compare(b.Created))
	})
	// Tenants of one scheme have the same peers.
	return slices.CompactFunc(list, func(a, b Expiry) bool { return a.Kind == PeerKey && a == b })
}

func (e *examination) learned() {
	for _, x := range e.Learned {
		switch {
		case x.Problem != nil:
			e.find("scheme-keys", Warning, "Check that this node reaches the Connection Manager, and has the enrolled mojaloop.signKey.",
				"The JWS key of %s cannot be checked or rotated: %v.", x.Name, x.Problem)
		case x.Kind == PeerCertificate && x.Expires.Sub(e.Now) < peerNotice:
			e.find("certificates", Warning, "Ask the peer's operator to renew it.",
				"The certificate that the peer showed (%s) is valid only until %s.", x.Name, x.Expires.Format(time.DateOnly))
		}
	}
}
