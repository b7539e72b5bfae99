package callback_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/callback"
)

// tricks are addresses by which somebody might try to reach what is not theirs (see also TestNothingInsideIsReached).
var tricks = []string{
	"http://example.com/", "ftp://example.com/", "file:///etc/passwd", "gopher://example.com:70/_x", "javascript:alert(1)", "//example.com/", "/hook", "",
	"https://", "https:///x", "https:example.com", "https://user:pw@example.com/", "https://example.com@127.0.0.1/", "https://example.com/#x",
	"https://127.0.0.1/", "https://127.1/", "https://0x7f.1/", "https://0x7f000001/", "https://2130706433/", "https://017700000001/",
	"https://0/", "https://0.0.0.0/", "https://[::]/", "https://[::1]/", "https://[::ffff:127.0.0.1]/", "https://[::ffff:7f00:1]/", "https://[::127.0.0.1]/",
	"https://[64:ff9b::7f00:1]/", "https://[2002:7f00:1::]/", "https://[fe80::1%25eth0]/", "https://[fec0::1]/", "https://[fd00:ec2::254]/",
	"https://169.254.169.254/latest/meta-data/", "https://100.100.100.200/", "https://10.0.0.1/", "https://172.16.0.1/", "https://192.168.0.1/", "https://224.0.0.1/", "https://255.255.255.255/",
	"https://198.18.0.1/", "https://192.0.2.1/", "https://240.0.0.1/",
	"https://localhost/", "https://LOCALHOST./", "https://a.localhost/", "https://metadata.google.internal/", "https://printer.local/", "https://127.0.0.1./",
	"https://exa mple.com/", "https://example.com\\@127.0.0.1/", "https://example.com/\r\nX: y", "https://example.com\t/", "https://ex\xffample.com/",
	"https://[example.com]/", "https://example.com:port/", "https://example.com/" + strings.Repeat("x", 2100),
}

func TestAddressesThatAreRefused(t *testing.T) {
	for _, text := range tricks {
		err := callback.Policy{}.Check(text)
		if !errors.Is(err, callback.ErrForbidden) {
			t.Errorf("%q: %v", text, err)
		} else if len(text) > 20 && strings.Contains(err.Error(), text) {
			t.Errorf("the error quotes the address: %v", err)
		}
	}
	for _, text := range []string{
		"https://example.com/", "https://example.com", "https://example.com:8443/a?b=c", "https://93.184.215.14/x", "https://[2606:2800:21f::1]/",
		"https://bücher.example/x", "https://x1.example.com.", "https://hooks.example.com/%2e%2e/x",
	} {
		if err := (callback.Policy{}).Check(text); err != nil {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestListsOfHosts(t *testing.T) {
	p := callback.Policy{Hosts: []string{"hooks.example.com", "*.Bank.example", "10.0.0.5"}}
	for text, taken := range map[string]bool{
		"https://hooks.example.com/x": true, "https://HOOKS.example.com./x": true, "https://a.bank.example/": true, "https://a.b.bank.example/": true,
		"https://bank.example/": false, "https://example.com/": false, "https://evilbank.example/": false, "https://hooks.example.com.evil.org/": false,
		"https://10.0.0.5/": false, // being listed makes no address public
	} {
		if err := p.Check(text); (err == nil) != taken {
			t.Errorf("%q: %v", text, err)
		}
	}
	p.Private = true
	for _, text := range []string{"https://10.0.0.5/", "http://hooks.example.com/"} {
		if err := p.Check(text); err != nil {
			t.Errorf("with private addresses: %q: %v", text, err)
		}
	}
}

func FuzzCheck(f *testing.F) {
	for _, text := range tricks {
		f.Add(text)
	}
	f.Add("https://example.com/")
	f.Fuzz(func(t *testing.T, text string) {
		strict, loose := callback.Policy{}.Check(text), callback.Policy{Private: true}.Check(text)
		if strict == nil && (loose != nil || !strings.HasPrefix(strings.ToLower(text), "https://")) {
			t.Errorf("%q: strict %v, loose %v", text, strict, loose)
		}
	})
}
