package journal

import (
	"errors"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

func TestAQueryReadsOnlyItsOwnKeys(t *testing.T) {
	const scheme = "a/" + contract.APISchemeTransfers
	others := func(string) ([]string, error) { return []string{"b"}, nil }
	for want, q := range map[string]Search{
		"a/transfer a/collection a/gsma.transfer a/gsma.deposit a/gsma.transaction": {Scope: ScopeOrdered, Others: others},
		"a/transactionRequest a/refund":                                             {Scope: ScopeRequests},
		"a/transactionRequest a/refund b/transactionRequest b/refund":               {Scope: ScopeRequests, Others: others},
		"a/transfer a/collection " + scheme + " b/transfer a/gsma.deposit":          {Scope: ScopeReceived, Others: others},
		"b/transfer a/collection " + scheme + " a/gsma.deposit":                     {Scope: ScopeReceived, Payers: []string{"", "b"}},
	} {
		q.Tenant = "a"
		var keys []string
		_, err := Find(q, func(key sdk.OnceKey) (int, error) {
			keys = append(keys, key.Tenant+"/"+key.API)
			return 0, sdk.ErrNotFound
		})
		if got := strings.Join(keys, " "); got != want || !errors.Is(err, sdk.ErrNotFound) {
			t.Errorf("read %s (%v), want %s", got, err, want)
		}
	}
}

func TestAHitOrAFailureEndsTheSearch(t *testing.T) {
	down := errors.New("the engine is down")
	q := Search{Tenant: "a", ID: "id", Scope: ScopeReceived, Others: func(string) ([]string, error) { return nil, down }}
	for result, want := range map[error]struct {
		reads int
		err   error
	}{nil: {1, nil}, down: {1, down}, sdk.ErrNotFound: {3, down}} {
		reads := 0
		_, err := Find(q, func(sdk.OnceKey) (int, error) {
			reads++
			return 0, result
		})
		if reads != want.reads || !errors.Is(err, want.err) {
			t.Errorf("after %v: %d reads and %v, want %+v", result, reads, err, want)
		}
	}
}
