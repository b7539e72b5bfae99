package doctor

import (
	"errors"
	"slices"
	"testing"
	"time"
)

func TestExpiries(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	f := Facts{
		Now:          now,
		Certificates: []Certificate{{"scheme.security.cert", now.AddDate(1, 0, 0)}},
		Keys:         []Key{{Name: "reports", Expires: now.AddDate(0, 2, 0)}},
		Learned: []Expiry{
			{Kind: PeerKey, Name: "pink", Created: now},
			{Kind: SigningKey, Name: "green", Expires: now.Add(time.Hour)},
			{Kind: SigningKey, Name: "blue", Problem: errors.New("unreachable")},
			{Kind: PeerCertificate, Name: "switch", Expires: now.AddDate(0, 0, 13)},
			{Kind: PeerKey, Name: "pink", Created: now},
		},
	}
	var names, checks []string
	for _, e := range Expiries(f) {
		names = append(names, e.Name)
	}
	if want := []string{"green", "switch", "reports", "scheme.security.cert", "blue", "pink"}; !slices.Equal(names, want) {
		t.Errorf("the order is %q", names)
	}
	e := &examination{Facts: f}
	e.learned()
	for _, finding := range e.findings {
		checks = append(checks, finding.Check)
	}
	if !slices.Equal(checks, []string{"scheme-keys", "certificates"}) {
		t.Errorf("the findings are %+v", e.findings)
	}
}
