package gateway

import (
	"fmt"
	"slices"
	"testing"

	"google.golang.org/grpc/codes"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/internal/gatewaytest"
)

func searchFor(key string, tenants ...string) *enginepb.LookupRequest {
	search := &enginepb.KeyOwners{TenantIds: tenants, Api: "order", Key: key}
	return &enginepb.LookupRequest{By: &enginepb.LookupRequest_KeyOwners{KeyOwners: search}}
}

func TestOnlyTheOwnersOfAKeyAreFound(t *testing.T) {
	g := withEngine(t, Config{})
	for _, tenant := range []string{"greenbank", "redbank", "unlisted"} {
		request := orderOnce(1)
		request.TenantId = tenant
		if _, err := g.engine.CreateOnce(t.Context(), request); err != nil {
			t.Fatal(err)
		}
	}
	for key, want := range map[string][]string{"id-1": {"redbank", "greenbank"}, "id-2": nil} {
		found, err := g.engine.Lookup(t.Context(), searchFor(key, "bluebank", "redbank", "", "greenbank"))
		if err != nil || !slices.Equal(found.GetTenantIds(), want) {
			t.Errorf("%s has the owners %q, want %q: %v", key, found.GetTenantIds(), want, err)
		}
	}
	_, err := g.engine.Lookup(t.Context(), searchFor("id-1", "bluebank\x00greenbank"))
	expectStatus(t, err, codes.InvalidArgument, `the tenant "bluebank\x00greenbank" has a zero byte`)
	_, err = g.engine.Lookup(t.Context(), searchFor("id-1", make([]string, mostKeyOwners+1)...))
	expectStatus(t, err, codes.InvalidArgument, "key_owners has 10001 tenants, and may have 10000")
}

func TestALeaderOfAnEarlierReleaseRulesOutNoOwner(t *testing.T) {
	var tenants []string
	for i := range 400 {
		tenants = append(tenants, fmt.Sprint("bank-", i))
	}
	reads, failure := 0, ErrNotFound
	g := serve(t, Config{Router: &gatewaytest.Router{Find: func(int32, LookupRequest) (Instance, error) {
		reads++
		return Instance{}, failure
	}}})
	found, err := g.Lookup(t.Context(), searchFor("id-1", tenants...))
	if err != nil || !slices.Equal(found.GetTenantIds(), tenants) || reads != 2 {
		t.Errorf("%d reads of two partitions left %d tenants: %v", reads, len(found.GetTenantIds()), err)
	}
	failure = ErrUnavailable
	_, err = g.Lookup(t.Context(), searchFor("id-1", tenants...))
	expectStatus(t, err, codes.Unavailable, "the command was not executed, try again: unavailable")
}
