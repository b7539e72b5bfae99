//go:build integration || slow

package payments_test

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"filippo.io/age"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// ageKey returns a new public key and the file with its private key.
func ageKey(t *testing.T) (recipient, file string) {
	//lint:ignore SA1019 payhub init makes such a key.
	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	file = filepath.Join(t.TempDir(), "key.txt")
	if err := os.WriteFile(file, []byte(key.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	return key.Recipient().String(), file
}

func TestAPaymentIsRestoredFromAnEncryptedBackup(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		recipient, key := ageKey(t)
		_, wrongKey := ageKey(t)
		store, data := t.TempDir(), t.TempDir()
		p := dev.Start(t, "", "--backup.store", store, "--backup.recipients", recipient)
		id := p.Begin("kept", dev.TransferBody("1.00", "USD"))
		p.AwaitEnd(id)
		if r := dev.Run(t, nil, "backup", "create", "--backup", "7", "--management-address", p.Addresses.Management); r.Code != 0 {
			t.Fatalf("%+v", r)
		}
		p.End(syscall.SIGTERM)
		restore := func(flags ...string) dev.Result {
			return dev.Run(t, nil, append([]string{"backup", "restore", "--from", store, "--backup", "7", "--data", data}, flags...)...)
		}
		if r := restore(); r.Code != 1 || !strings.Contains(r.Err, "is encrypted") || !strings.Contains(r.Err, "--identity") {
			t.Errorf("without a key: %+v", r)
		}
		if r := restore("--identity", wrongKey); r.Code != 1 || !strings.Contains(r.Err, "another key") {
			t.Errorf("with a wrong key: %+v", r)
		}
		if r := restore("--identity", key, "--old-data", p.Data); r.Code != 0 {
			t.Fatalf("%+v", r)
		}
		if got := dev.Start(t, data).Show(id); got.TransferState != "COMMITTED" {
			t.Errorf("the restored payment is %+v", got)
		}
	})
}
