package phee_test

import (
	"testing"

	"github.com/payhub/payhub/internal/phee"
)

func TestServesJobTypesOfAnyTenant(t *testing.T) {
	for jobType, want := range map[string]bool{
		"block-funds": true, "quote-greenbank": true, "quote-DFSPID": true, "quote-": false, "quote": false,
		"party-lookup-local-response-blue": true, "block-funds-greenbank": false, "mockBookFunds": true, "splitting": false, "": false,
	} {
		if got := phee.Serves(jobType); got != want {
			t.Errorf("%q: %t, want %t", jobType, got, want)
		}
	}
}

// Where money is nobody serves a mock: a flow that has one waits there.
func TestMocksAreServedInDevOnly(t *testing.T) {
	for jobType, want := range map[string]bool{"mockBookFunds": true, "transfer-clearing-ams": true, "block-funds": false, "splitting": false} {
		if got := phee.ServesInDevOnly(jobType); got != want {
			t.Errorf("%q: %t, want %t", jobType, got, want)
		}
	}
}

// Each job type has one handler: two of a name would end the worker.
func TestJobTypesAreThereOnce(t *testing.T) {
	seen := map[string]bool{}
	for _, jobType := range phee.JobTypes() {
		if seen[jobType] {
			t.Errorf("%s has two handlers", jobType)
		}
		seen[jobType] = true
	}
}
