package guard

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/internal/auth"
)

func TestIssuedKeysAreReadSparinglyAndFailClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, err := New(Config{Policy: &auth.Policy{}, Log: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		secret, key, err := NewKey("shop", auth.Assignment{Role: auth.PaymentClient, Tenants: []string{"green"}}, time.Now().Add(time.Hour))
		if err != nil {
			t.Fatal(err)
		}
		short := key
		short.Hash = hashKey("phk_short")
		var outage error
		reads := 0
		g.AcceptIssuedKeys(func(context.Context) ([]Key, error) {
			reads++
			return []Key{key, short}, outage
		})
		expect := func(secret, want string) {
			t.Helper()
			if _, err := g.keySubject(t.Context(), secret); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
				t.Errorf("the key gets %v, want %q", err, want)
			}
		}
		expect(secret, "")
		expect(secret, "")
		expect("phk_short", "unknown")
		if reads != 1 {
			t.Errorf("the keys were read %d times", reads)
		}

		outage = errors.New("no leader")
		time.Sleep(issuedKeysGrace)
		expect(secret, "")
		time.Sleep(issuedKeysTTL)
		expect(secret, errKeysUnreadable.Error())

		outage, key.Revoked = nil, true
		time.Sleep(issuedKeysTTL)
		expect(secret, "revoked")
	})
}
