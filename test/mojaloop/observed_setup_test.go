//go:build integration || slow

package mojaloop

import (
	"testing"

	"github.com/payhub/payhub/test/payments/dev"
)

// newSchemeWithoutLegs is newScheme on the flows without legs.
func newSchemeWithoutLegs(t *testing.T, settings map[string]any, flags ...string) *scheme {
	t.Helper()
	s := newSwitch(t, settings, nil, flags...)
	s.Process = dev.StartWithoutLegs(t, "", s.flags...)
	return s
}

// newPlayedWithoutLegs is startPlayed on the flows without legs.
func newPlayedWithoutLegs(t *testing.T, more string) *played {
	t.Helper()
	p, flags := playSwitch(t, "reserve: true", more)
	p.Process = dev.StartWithoutLegs(t, "", flags...)
	return p
}
