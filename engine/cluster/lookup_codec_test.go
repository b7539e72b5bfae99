package cluster

import (
	"testing"
	"time"

	"github.com/payhub/payhub/engine/record"
)

func TestASearchForAKeysOwnersReachesAnotherNodeWhole(t *testing.T) {
	sent := LookupRequest{Tenants: "a\x00b\x00", API: "transfer", IdempotencyKey: "id"}
	var received LookupRequest
	c := record.NewEncoder(nil)
	codeRequest(&c, &sent, new(time.Duration))
	c = record.NewDecoder(c.Bytes())
	if codeRequest(&c, &received, new(time.Duration)); c.Err() != nil || received != sent {
		t.Errorf("the request is %+v: %v", received, c.Err())
	}

	result := lookup{found: true, Instance: Instance{Owners: "\x00\x01"}}
	var response lookup
	c = record.NewEncoder(nil)
	result.code(&c)
	c = record.NewDecoder(c.Bytes())
	if response.code(&c); c.Err() != nil || response.Owners != result.Owners {
		t.Errorf("the response is %+v: %v", response, c.Err())
	}
}
