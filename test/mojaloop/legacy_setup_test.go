package mojaloop

import "testing"

// newSchemeWithoutLegs is newScheme on the flows without legs.
func newSchemeWithoutLegs(t *testing.T, settings map[string]any, flags ...string) *scheme {
	t.Helper()
	return newScheme(t, settings, nil, append(flags, "--hub.defaultFlows", "released")...)
}

// newPlayedWithoutLegs is startPlayed on the flows without legs.
func newPlayedWithoutLegs(t *testing.T, more string) *played {
	t.Helper()
	return startPlayed(t, "reserve: true", more, "--hub.defaultFlows", "released")
}
