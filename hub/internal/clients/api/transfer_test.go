package api_test

import (
	"strings"
	"testing"
	"time"
)

func TestWhatHasExpiredIsNotBegun(t *testing.T) {
	for _, path := range []string{"/channel/transfer", "/channel/transactionRequest"} {
		now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
		h := newHubAt(t, func() time.Time { return now })
		until := func(expiration, id string) answer {
			return h.call("POST", path, strings.Replace(full[path], fullExpiration, expiration, 1), "X-CorrelationID: "+id)
		}
		for expiration, code := range map[string]string{
			"2026-01-02T03:04:05Z": "TransferExpired", "2026-01-02T04:04:04.000+01:00": "TransferExpired", "2026-01-02T03:04:04": "TransferExpired",
			"2026": "FormatError", "tomorrow": "FormatError",
		} {
			if got := until(expiration, "old"); got.status != 400 || got.json["errorCode"] != code || h.count() != 0 {
				t.Errorf("%s until %s: %d %s", path, expiration, got.status, got.text)
			}
		}
		first := until("2026-01-02T03:04:06Z", "in time")
		now = now.Add(time.Hour)
		if again := until("2026-01-02T03:04:06Z", "in time"); first.status != 200 || again.text != first.text {
			t.Errorf("%s: in time %d %s, and repeated too late %d %s", path, first.status, first.text, again.status, again.text)
		}
	}
}

// Addresses carry tokens.
func TestALongAddressIsCalledBack(t *testing.T) {
	h := newHub(t)
	if got := h.pay("X-CallbackURL: https://shop.example/paid?token=" + strings.Repeat("x", 1000)); got.status != 200 || h.count() != 2 {
		t.Errorf("%d %s", got.status, got.text)
	}
}
