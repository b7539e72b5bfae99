//go:build slow

package rail_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/packet"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/iso20022"
)

const acceptance = "<Document><CstmrPmtStsRpt><OrgnlGrpInfAndSts><OrgnlMsgId>S1</OrgnlMsgId><GrpSts>ACCP</GrpSts></OrgnlGrpInfAndSts>" +
	"</CstmrPmtStsRpt></Document>"

// gnuPG has the keys hub, bank and stranger in a folder of its own.
type gnuPG struct {
	t    *testing.T
	home string
}

func startGnuPG(t *testing.T) gnuPG {
	g := gnuPG{t, must(os.MkdirTemp("", "gpg"))} // The path of t.TempDir is too long for the agent's socket.
	t.Cleanup(func() {
		if out, err := exec.Command("gpgconf", "--homedir", g.home, "--kill", "gpg-agent").CombinedOutput(); err != nil {
			t.Errorf("the agent was not stopped: %v %s", err, out)
		}
		_ = os.RemoveAll(g.home)
	})
	writeTo(t, "s2k-count 65536\n", g.home, "gpg-agent.conf")
	for name, algorithm := range map[string]string{"hub": "future-default", "bank": "default", "stranger": "future-default"} {
		g.run(nil, "--quick-generate-key", name+"@example.org", algorithm, "default", "1y")
	}
	return g
}

// run returns the output and the status lines of gpg.
func (g gnuPG) run(input []byte, args ...string) (output []byte, status string) {
	g.t.Helper()
	const common = "--batch --no-options --disable-dirmngr --no-auto-key-locate --pinentry-mode loopback --passphrase sesame --status-fd 2"
	command := exec.Command("gpg", slices.Concat(strings.Fields(common), args)...)
	var log strings.Builder
	command.Env, command.Stdin, command.Stderr = append(os.Environ(), "GNUPGHOME="+g.home), bytes.NewReader(input), &log
	output, err := command.Output()
	if err != nil {
		g.t.Fatalf("gpg %v (.ci/setup integration installs it): %v\n%s", args, err, &log)
	}
	return output, log.String()
}

func (g gnuPG) settings() iso20022.PGP {
	private, _ := g.run(nil, "--armor", "--export-secret-keys", "hub@")
	public, _ := g.run(nil, "--armor", "--export", "bank@")
	return iso20022.PGP{PrivateKey: string(private), Passphrase: "sesame", BankKeys: []string{string(public)}}
}

func TestFilesAreExchangedWithGnuPG(t *testing.T) {
	g := startGnuPG(t)
	keys := g.settings()
	t.Run("it reads ours", func(t *testing.T) { gnuPGReadsOurFiles(gnuPG{t, g.home}, keys) })
	t.Run("we read its", func(t *testing.T) { weReadTheFilesOfGnuPG(gnuPG{t, g.home}, keys) })
	t.Run("a bank has its own habits", func(t *testing.T) { weFollowTheHabitsOfBanks(gnuPG{t, g.home}, keys) })
	t.Run("an expired key sends nothing", func(t *testing.T) {
		later := iso20022.Options{Now: func() time.Time { return time.Now().AddDate(2, 0, 0) }}
		bank := openBank(t, later, func(s *iso20022.Settings) {
			s.PGP, s.Portal = keys, false
			s.PGP.Encrypt, s.HTTPS = true, iso20022.HTTPS{URL: "http://127.0.0.1:1", UploadPath: "/", ListPath: "/", FetchPath: "/{id}"}
		})
		if got := bank.Submit(t.Context(), submissionOf(1)).Result; got.State != rail.NotSent || !strings.Contains(got.Reason, "expired") {
			t.Errorf("the result is %+v", got)
		}
	})
}

func weFollowTheHabitsOfBanks(g gnuPG, keys iso20022.PGP) {
	g.run(nil, "--quick-generate-key", "signer@example.org", "rsa2048", "sign", "20d")
	signer, _ := g.run(nil, "--armor", "--export", "signer@")
	keys.BankKeys, keys.Encrypt, keys.Verify = append([]string{string(signer)}, keys.BankKeys...), true, true
	g.run(must(withPGP(g.t, keys).WriteFile(submissionOf(1))).Content, "--decrypt")

	read := func(flags ...string) error {
		file, _ := g.run([]byte(acceptance), append(flags, "-s", "-u", "signer@")...)
		_, err := withPGP(g.t, keys).ReadFile(rail.File{Content: file})
		return err
	}
	if err := read("--faked-system-time", fmt.Sprint(time.Now().Add(5*time.Minute).Unix())); err != nil {
		g.t.Errorf("a clock that is ahead gives %v", err)
	}
	if err := read("--digest-algo", "SHA1"); err == nil || !strings.Contains(err.Error(), "pgp.allowSha1") {
		g.t.Errorf("SHA-1 gives %v", err)
	}
	keys.AllowSHA1 = true
	if err := read("--digest-algo", "SHA1"); err != nil {
		g.t.Errorf("SHA-1 with its setting gives %v", err)
	}
	for days, want := range map[int]int{30: 0, 400: 3} {
		if got := withPGP(g.t, keys).(rail.KeyChecker).UnusableKeys(time.Now().AddDate(0, 0, days)); len(got) != want {
			g.t.Errorf("after %d days, the keys cannot %v", days, got)
		}
	}

	unflagged := must(openpgp.NewEntity("old", "", "old@example.org", &packet.Config{RSABits: 2048}))
	unflagged.Subkeys, unflagged.PrimaryIdentity().SelfSignature.FlagsValid = nil, false
	var private bytes.Buffer
	if err := unflagged.SerializePrivate(&private, nil); err != nil {
		g.t.Fatal(err)
	}
	g.run(private.Bytes(), "--import")
	public, _ := g.run(nil, "--armor", "--export", "old@")
	keys.BankKeys = []string{string(public)}
	g.run(must(withPGP(g.t, keys).WriteFile(submissionOf(1))).Content, "--decrypt")
}

func gnuPGReadsOurFiles(g gnuPG, keys iso20022.PGP) {
	plain := must(withPGP(g.t, keys).WriteFile(submissionOf(50)))
	for _, c := range []struct{ sign, encrypt, armor bool }{
		{true, true, false}, {true, true, true}, {true, false, true}, {false, true, false},
	} {
		keys.Sign, keys.Encrypt, keys.Armor = c.sign, c.encrypt, c.armor
		file := must(withPGP(g.t, keys).WriteFile(submissionOf(50)))
		content, status := g.run(file.Content, "--decrypt")
		isSigned := strings.Contains(status, "GOODSIG") && strings.Contains(status, "hub@")
		isEncrypted, isArmored := strings.Contains(status, "DECRYPTION_OKAY"), bytes.HasPrefix(file.Content, []byte("-----BEGIN PGP MESSAGE"))
		if !bytes.Equal(content, plain.Content) || isSigned != c.sign || isEncrypted != c.encrypt || isArmored != c.armor {
			g.t.Errorf("%+v gives\n%s", c, status)
		}
		if file.Name != "S1.xml.pgp" {
			g.t.Errorf("the name is %s", file.Name)
		}
	}
}

func weReadTheFilesOfGnuPG(g gnuPG, keys iso20022.PGP) {
	write := func(flags string) []byte {
		file, _ := g.run([]byte(acceptance), strings.Fields(flags)...)
		return file
	}
	whole := write("-z 0 -e -r hub@ -s -u bank@")
	damaged := slices.Clone(whole)
	damaged[len(damaged)-30] ^= 1
	const unsigned = "no signature by one of"
	for name, c := range map[string]struct {
		file            []byte
		lax, withVerify string
	}{
		"binary":         {whole, "", ""},
		"armored":        {write("-a -e -r bank@ -r hub@ -s -u bank@"), "", ""},
		"only signed":    {write("-s -u bank@"), "", ""},
		"only encrypted": {write("-e -r hub@"), "", unsigned},
		"plain":          {[]byte("\ufeff" + acceptance), "", unsigned},
		"by a stranger":  {write("-e -r hub@ -s -u stranger@"), "", unsigned},
		"for a stranger": {write("-e -r stranger@"), "not its key", "not its key"},
		"cut off":        {whole[:len(whole)-5], "PGP message", "PGP message"},
		"damaged":        {damaged, "PGP message", "PGP message"},
		"edited":         {bytes.Replace(write("-z 0 -s -u bank@"), []byte("ACCP"), []byte("ACSC"), 1), "not valid", "not valid"},
	} {
		keys.Verify = false
		content, err := withPGP(g.t, keys).(rail.Decrypter).Decrypt(c.file)
		if isOpened := err == nil && bytes.HasSuffix(content, []byte(acceptance)); isOpened != (c.lax == "") {
			g.t.Errorf("%s, as a statement, gives %.100q and the error %v", name, content, err)
		}
		for verify, want := range map[bool]string{false: c.lax, true: c.withVerify} {
			keys.Verify = verify
			got, err := withPGP(g.t, keys).ReadFile(rail.File{Content: c.file})
			isRead := err == nil && len(got) == 1 && got[0].Result.State == rail.Pending
			isRejected := err != nil && len(got) == 0 && strings.Contains(err.Error(), want)
			if want == "" && !isRead || want != "" && !isRejected {
				g.t.Errorf("%s, with verify %t, gives %+v and the error %v", name, verify, got, err)
			}
		}
	}
}
