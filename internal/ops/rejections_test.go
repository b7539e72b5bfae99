package ops

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/platform/rejection"
)

func TestRejectionsAreBoundedForEachCallerAndExpire(t *testing.T) {
	checkRejections(t, newFile(t))
}

func checkRejections(t *testing.T, address string) {
	s, err := Open(t.Context(), address)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	all := []rejection.Rejection{
		{RequestID: "other key", At: 1, Tenant: "a", Caller: "quiet"}, {RequestID: "namesake", At: 2, Caller: "noisy"},
	}
	for i := range maxRejectionsOfCaller + 5 {
		all = append(all, rejection.Rejection{RequestID: strconv.Itoa(i), At: int64(10 + i), Tenant: "a", Caller: "noisy"})
	}
	expectOldest := func(err error, want ...string) {
		t.Helper()
		found, listErr := s.Rejections(t.Context(), RejectionFilter{}, Page{Limit: len(want), Ascending: true})
		var got []string
		for _, r := range found.Items {
			got = append(got, r.RequestID)
		}
		if err != nil || listErr != nil || !slices.Equal(got, want) {
			t.Errorf("the oldest are %v (%v, %v), want %v", got, err, listErr, want)
		}
	}
	expectOldest(s.SaveRejections(t.Context(), all), "other key", "namesake", "5")
	expectOldest(s.upkeep(t.Context(), time.UnixMilli(2).Add(7*24*time.Hour)), "namesake", "5")

	payment := Transfer{TransactionID: "t-1", Tenant: "a", StartedAt: 100, Details: TransferDetails{Payee: TransferParty{Type: "T", ID: "1"}}}
	party := rejection.PartySubject("T", "1")
	err = s.SaveRejections(t.Context(), []rejection.Rejection{
		{At: 99, Tenant: "a", Subject: party},
		{At: 101, Tenant: "a", Subject: party},
		{At: 102, Tenant: "a", Subject: "t-1"},
		{At: 103, Tenant: "b", Subject: "t-1"},
		{At: 104, Tenant: "a", Subject: "t-2"},
	})
	about, readErr := s.RejectionsAbout(WithTenants(t.Context(), []string{"a", "b"}), payment)
	if err != nil || readErr != nil || len(about) != 2 || about[0].At != 101 || about[1].At != 102 {
		t.Errorf("the payment has %+v (%v, %v)", about, err, readErr)
	}
}
