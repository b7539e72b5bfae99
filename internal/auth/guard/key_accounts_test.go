package guard

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/auth"
)

func TestTheReachOfAClientsKeys(t *testing.T) {
	now := time.Now()
	key := func(days int, revoked bool, accounts ...string) Key {
		_, k, err := NewKey("shop", auth.Assignment{Role: auth.PaymentClient, Tenants: []string{"green"}, Accounts: accounts},
			now.AddDate(0, 0, days))
		if err != nil {
			t.Fatal(err)
		}
		k.Revoked = revoked
		return k
	}
	const one, two = "MSISDN/1", "MSISDN/2"
	foreign := key(1, false)
	foreign.Tenants = []string{"blue"}
	for name, c := range map[string]struct {
		keys []Key
		want auth.Reach
	}{
		"valid":                       {[]Key{key(1, false)}, auth.Reach{WholeTenant: true}},
		"limited":                     {[]Key{key(1, false, two, one), key(2, false, one)}, auth.Reach{Accounts: []string{one}}},
		"revoked":                     {[]Key{key(-1, false), key(1, true), foreign}, auth.Reach{Revoked: true}},
		"limited and revoked":         {[]Key{key(1, true, one)}, auth.Reach{Revoked: true}},
		"rotated":                     {[]Key{key(-1, false), key(1, false)}, auth.Reach{WholeTenant: true}},
		"rotated and then revoked":    {[]Key{key(2, true), key(1, false)}, auth.Reach{WholeTenant: true}},
		"rotated to limited accounts": {[]Key{key(-1, false), key(1, false, one)}, auth.Reach{Accounts: []string{one}}},
		"expired":                     {[]Key{key(-2, true), key(-1, false)}, auth.Reach{}},
		"removed":                     {},
	} {
		expect := func(where string, inFile, issued []Key, outage error, want auth.Reach, wantErr error) {
			got, err := ReachOf(guardWithKeys(t, inFile, issued, outage), auth.KeyOrigin("shop"), "green", now)
			if fmt.Sprint(got) != fmt.Sprint(want) || !errors.Is(err, wantErr) {
				t.Errorf("%s, %s: %+v and %v, want %+v and %v", name, where, got, err, want, wantErr)
			}
		}
		outage := errors.New("no leader")
		expect("in the file", c.keys, nil, nil, c.want, nil)
		expect("issued", nil, c.keys, nil, c.want, nil)
		expect("issued, in an outage", nil, c.keys, outage, auth.Reach{}, errKeysUnreadable)
		if c.want.WholeTenant || len(c.want.Accounts) > 0 {
			expect("in the file, in an outage", c.keys, nil, outage, c.want, nil)
		} else {
			expect("in the file, in an outage", c.keys, nil, outage, auth.Reach{}, errKeysUnreadable)
		}
	}
}

func guardWithKeys(t *testing.T, inFile, issued []Key, outage error) *Guard {
	t.Helper()
	file, log := filepath.Join(t.TempDir(), "keys.json"), slog.New(slog.DiscardHandler)
	content, _ := json.Marshal(inFile)
	if err := os.WriteFile(file, content, 0o600); err != nil {
		t.Fatal(err)
	}
	keys, err := watch(file, indexKeys, log)
	if err != nil {
		t.Fatal(err)
	}
	g := &Guard{keys: keys}
	g.AcceptIssuedKeys(func(context.Context) ([]Key, error) { return issued, outage })
	return g
}
