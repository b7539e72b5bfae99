//lint:file-ignore SA1019 payhub init makes X25519 keys.

package backup_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"

	"github.com/payhub/payhub/engine/backup"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestAnEncryptedBackup(t *testing.T) {
	const size, part = 8<<20 + 16, "00000000000000000007/1/data/state/CURRENT/000000" // the large file has two parts
	first, second, other := must(age.GenerateX25519Identity()), must(age.GenerateX25519Identity()), must(age.GenerateX25519Identity())
	folder := backup.Folder(t.TempDir())
	made(t, folder, 6, 1, 16)
	made(t, must(backup.WithRecipients(folder, []string{first.Recipient().String(), second.Recipient().String()})), 7, 1, size)
	with := func(key *age.X25519Identity) backup.Store {
		return must(backup.WithIdentities(folder, strings.NewReader("# a comment\r\n"+key.String()+"\r\n")))
	}
	restore := func(s backup.Store, id int64) error {
		data := t.TempDir()
		_, err := backup.Restore(t.Context(), s, id, backup.Target{Data: data, Size: 1, Factor: 1}, now())
		if left := must(os.ReadDir(data)); err != nil && len(left) > 0 {
			t.Errorf("a failed restore left %v", left)
		}
		return err
	}

	stored := must(os.ReadFile(filepath.Join(string(folder), part)))
	if !bytes.HasPrefix(stored, []byte("age-encryption.org/v1\n")) || bytes.Contains(stored, []byte("MANIFEST-1")) {
		t.Errorf("the store has %q", stored)
	}
	if got := state(t, folder, 7, backup.Working{}); got.State != backup.Completed {
		t.Errorf("without a key the status is %+v", got)
	}
	c, dir := cluster(7, 1), t.TempDir()
	m := must(backup.ReadManifest(t.Context(), folder, &c, 1))
	if err := backup.Download(t.Context(), with(second), &m, dir); err != nil || m.Format != 2 {
		t.Fatalf("format %d, %v", m.Format, err)
	}
	if !bytes.Equal(must(os.ReadFile(dir+"/state/000001.sst")), must(os.ReadFile(checkpoint(t, 1, size)+"/state/000001.sst"))) {
		t.Error("the file has changed")
	}
	if err := errors.Join(restore(with(first), 7), restore(with(first), 6), restore(folder, 6)); err != nil {
		t.Errorf("with a right key, or without encryption: %v", err)
	}
	if err := restore(folder, 7); !errors.Is(err, backup.ErrEncrypted) {
		t.Errorf("without a key: %v", err)
	}
	if err := restore(with(other), 7); !errors.Is(err, backup.ErrWrongKey) {
		t.Errorf("with a wrong key: %v", err)
	}
	stored[len(stored)-1]++
	if err := os.WriteFile(filepath.Join(string(folder), part), stored, 0o600); err != nil {
		t.Fatal(err)
	}
	if damaged, ok := errors.AsType[*backup.DamagedError](restore(with(first), 7)); !ok || damaged.Objects[0] != part {
		t.Errorf("with a changed byte: %v", damaged)
	}
}

func TestAKeyInTheWrongPlaceIsRejectedAndNotQuoted(t *testing.T) {
	key := must(age.GenerateX25519Identity())
	if _, err := backup.WithRecipients(backup.Folder("b"), []string{key.String()}); err == nil || strings.Contains(err.Error(), key.String()) {
		t.Errorf("a private key as a recipient: %v", err)
	}
	if _, err := backup.WithIdentities(backup.Folder("b"), strings.NewReader(key.Recipient().String())); err == nil {
		t.Error("a public key is accepted as an identity")
	}
}
