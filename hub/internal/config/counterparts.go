package config

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"strconv"

	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// AnyName in scheme.security.names states that the CA signs no certificates but the switch's.
const AnyName = "*"

// checkCounterparts returns what the tenant at an index must add, so that its counterparts are authenticated.
func (l *Loaded) checkCounterparts(index int) error {
	t := l.Hub.Tenants[index]
	wrong := append(l.findPlaintext(l.Document()[index]), l.checkSchemeKeys(t)...)
	for i, r := range t.Rails {
		var err error
		switch settings := railKeys(l.RailSettings(index, i)); r.Kind {
		case "iso20022":
			err = l.checkPGP(settings)
		case "mpesa":
			err = checkConfirmations(settings)
		}
		if err != nil {
			wrong = append(wrong, fmt.Errorf("rail %s: %w", r.ID, err))
		}
	}
	if t.Signature.Key != "" && t.Signature.Mode == "" {
		wrong = append(wrong, errors.New("signature.key verifies nothing without a mode: under signature, add mode: jws, phee-v1 or off"))
	}
	if t.Callbacks.Private && len(t.Callbacks.Hosts) == 0 && !l.simulators {
		wrong = append(wrong, errors.New("callbacks.private would let clients have the hub call any private address: "+
			"under callbacks, add hosts: [HOST], with each host that receives callbacks or webhooks"))
	}
	return errors.Join(wrong...)
}

// isSimulated reports whether payhub dev may do without the signatures of the counterpart at a URL. An empty one calls no other machine.
func (l *Loaded) isSimulated(address string) bool {
	u, err := url.Parse(address)
	return l.simulators && (address == "" || err == nil && isLoopback(u.Hostname()))
}

func (l *Loaded) checkSchemeKeys(t tenant.Tenant) (wrong []error) {
	const otherwise = ", or unsigned: true if the scheme does not sign"
	m := t.Mojaloop
	if t.Scheme != "mojaloop" || m.Unsigned || m.Hub == "" || l.isSimulated(m.Hub) { // Only a simulated scheme is valid without a hub.
		return nil
	}
	if m.SignKey == "" {
		wrong = append(wrong, errors.New("its messages to the scheme are not signed: under mojaloop, add signKey: FILE"+otherwise))
	}
	if m.VerifyKeys == "" && m.ConnectionManager.URL == "" {
		wrong = append(wrong, errors.New("the scheme's messages are not verified: "+
			"under mojaloop, add verifyKeys: FOLDER or connectionManager: {url: URL}"+otherwise))
	}
	return wrong
}

// validateSchemeNames requires the switch's name, because a scheme's CA usually signs the certificates of all its participants too.
func (l *Loaded) validateSchemeNames(refuse func(key, format string, args ...any)) {
	if s := l.Scheme.Security; s.CA != "" && len(s.Names) == 0 {
		refuse("scheme.security.names", "is empty, so any certificate of the CA would be trusted as the switch: "+
			"add names: [COMMON NAME OF THE SWITCH], or names: [%q] if the CA signs no other client's certificate", AnyName)
	}
}

// railKeys are the settings of a rail's kind, before the kind has decoded them.
type railKeys map[string]any

func (k railKeys) object(key string) railKeys {
	object, _ := k[key].(map[string]any)
	return object
}

func (k railKeys) text(key string) string {
	if k[key] == nil {
		return ""
	}
	return fmt.Sprint(k[key])
}

// checkPGP requires a rail to state whether its files are signed, in each direction.
func (l *Loaded) checkPGP(k railKeys) error {
	address := k.object("https").text("url")
	if host, _, err := net.SplitHostPort(k.object("sftp").text("address")); err == nil {
		address = "sftp://" + net.JoinHostPort(host, "")
	}
	if pgp := k.object("pgp"); pgp.text("sign") != "" && pgp.text("verify") != "" || l.isSimulated(address) {
		return nil
	}
	return errors.New("pgp.sign and pgp.verify are required: add pgp: {sign: true, verify: true, privateKey: KEY, bankKeys: [KEY]}, " +
		"with sign: false if the bank accepts no signed files, and verify: false if it does not sign its own")
}

// checkConfirmations requires the networks of Safaricom from a paybill whose confirmations M-PESA cannot verify.
func checkConfirmations(k railKeys) error {
	isPaybill, _ := strconv.ParseBool(k.text("c2b")) // The kind rejects another value.
	sources, _ := k["sources"].([]any)
	const otherwise = `, or sources: [NETWORK] with the networks from which only Safaricom calls`
	switch {
	case !isPaybill || len(sources) > 0:
		return nil
	case k.text("initiator") == "":
		return errors.New("a confirmation cannot be verified without a status query: add initiator and securityCredential" + otherwise)
	case k.text("passkey") != "" && k.text("pullFrom") == "":
		return errors.New("only a pull verifies the confirmation of a prompt: add pullFrom: TIME" + otherwise)
	}
	return nil
}
