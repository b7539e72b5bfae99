package opsstore_test

import (
	"fmt"
	"testing"

	"github.com/payhub/payhub/internal/ops/opsstore"
)

func TestRecordsOfANewerVersionAreSkipped(t *testing.T) {
	const envelope = `{"partitionId":2,"position":7,"timestamp":9,"recordType":"EVENT","valueType":%q,"intent":%q,"value":%s}`
	for _, c := range [][2]string{{"NOT_YET_KNOWN", "CREATED"}, {"JOB", "NOT_YET_KNOWN"}} {
		r, partition, err := opsstore.ReadRecord(fmt.Appendf(nil, envelope, c[0], c[1], "{}"))
		if err != nil || partition != 2 || r.Position != 7 || opsstore.Accept(&r) {
			t.Errorf("%v: %+v of partition %d, %v", c, r, partition, err)
		}
	}
	if _, _, err := opsstore.ReadRecord(fmt.Appendf(nil, envelope, "JOB", "CREATED", "5")); err == nil {
		t.Error("a damaged record of a known type was skipped")
	}
}

func TestAPaymentEventKeepsItsPlaceAndChangesNothing(t *testing.T) {
	r, partition, err := opsstore.ReadRecord([]byte(`{"specversion":"1.0","type":"payhub.payment.committed","data":{},"partitionid":2,"logposition":"41"}`))
	if err != nil || partition != 2 || r.Position != 41 || opsstore.Accept(&r) {
		t.Errorf("%+v of partition %d, %v", r, partition, err)
	}
}
