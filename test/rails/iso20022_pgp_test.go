//go:build integration || slow

package rails

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp/armor"
	"github.com/ProtonMail/go-crypto/openpgp/packet"
	openpgp "github.com/ProtonMail/go-crypto/openpgp/v2"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// newPGPKey returns a private key for ten days as armored text, and a message that is encrypted to it.
func newPGPKey(t *testing.T, content string) (key string, message []byte) {
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	entity, err := openpgp.NewEntity("Green", "", "", &packet.Config{Algorithm: packet.PubKeyAlgoEdDSA, KeyLifetimeSecs: 10 * 24 * 60 * 60})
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
		}{{own, "acme", "CLEAN"}, {own, "", "CLEAN"}, {table, "acme", "missing-in-hub"}, {foreign, "acme", "is not its key"}} {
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

func TestAnExpiringKeyIsReportedAndItsFileIsListed(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		key, report := newPGPKey(t, isoPayroll{id: "S1"}.statusReport("PART", isoRejection("R1", "NARR")))
		w := isoWay{bank: &isoBank{}}
		const settings = `https: {url: %q, uploadPath: /in, listPath: /out, fetchPath: "/out/{id}"}, pgp: {sign: true, privateKey: %q}`
		w.tenants = fmt.Sprintf(isoRail, bankAccount, fmt.Sprintf(settings, hubtest.NewServer(t, w.bank).URL, key), "sunday")
		w.v1Client, _ = v1Clients(startDev(t, "--hub.tenants", w.tenants))
		w.deliver(string(report))
		message := w.Ask(http.MethodGet, "/api/v1/inbox/"+awaitExceptions(w.hub, 1)[0].Key, "").Body
		w.expectAt(regexp.MustCompile(`/api/v1/rails/[\w/]+`).FindString(message), "OBI has left NL30MOCK")
		_, out, problem := w.Command("doctor")
		expectText(t, out+problem, "needs to sign expires within 10 days")

		w.restartAfter(11 * 24 * time.Hour)
		w.approvePayroll("Ada,NL30MOCK0000000005,10.00\n")
		w.expectAt("/api/v1/work/items?kind=files", w.awaitSubmission("SEALED"), `"cause":"key-expired"`, "pgp.privateKey")
	})
}
