package rails

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp/armor"
	"github.com/ProtonMail/go-crypto/openpgp/packet"
	openpgp "github.com/ProtonMail/go-crypto/openpgp/v2"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// newPGPKey returns a private key as armored text, and a message that is encrypted to it.
func newPGPKey(t *testing.T, content string) (key string, message []byte) {
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	entity, err := openpgp.NewEntity("Green", "", "", &packet.Config{Algorithm: packet.PubKeyAlgoEdDSA})
	check(err)
	var private, encrypted bytes.Buffer
	armored, err := armor.Encode(&private, openpgp.PrivateKeyType, nil)
	check(err)
	check(entity.SerializePrivate(armored, nil))
	check(armored.Close())
	plain, err := openpgp.Encrypt(&encrypted, []*openpgp.Entity{entity}, nil, nil, nil, nil)
	check(err)
	fmt.Fprint(plain, content)
	check(plain.Close())
	return private.String(), encrypted.Bytes()
}

func TestAnUploadedStatementIsDecrypted(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		day := time.Now().UTC().Format(time.DateOnly)
		key, own := newPGPKey(t, isoStatement("900.00", "900.00", ""))
		_, foreign := newPGPKey(t, "")
		settings := fmt.Sprintf("portal: true, pgp: {privateKey: %q}", key)
		var w isoWay
		w.v1Client, _ = v1Clients(startDev(t, "--hub.tenants", fmt.Sprintf(isoRail, bankAccount, settings, "sunday")))
		table := []byte("Übersicht\nDate,Reference,Type,Amount,Currency\n" + day + ",B1,Interest,1.00,USD\n")
		for _, c := range []struct {
			file       []byte
			rail, want string
		}{{own, "acme", "CLEAN"}, {own, "", "CLEAN"}, {table, "acme", "CLEAN"}, {foreign, "acme", "is not its key"}} {
			name := filepath.Join(t.TempDir(), "statement")
			if err := os.WriteFile(name, c.file, 0o600); err != nil {
				t.Fatal(err)
			}
			_, out, problem := w.Command("reconcile", "--tenant", "greenbank", "--date", day, "--rail", c.rail, "--statement", name, "--dry-run")
			if !strings.Contains(out+problem, c.want) {
				t.Errorf("%.20q for the rail %q gives %s%s, want %s", c.file, c.rail, out, problem, c.want)
			}
		}
	})
}
