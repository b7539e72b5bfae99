// Package callback calls the callers of payments back: which addresses may be called, the delivery itself, and the two jobs
// of flows/hub/callback-delivery.bpmn. What is to be told, and how often that was tried, lives in the engine's log.
package callback

import (
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"strings"
	"unicode/utf8"

	"github.com/payhub/payhub/internal/platform/signature"
)

// MaxURL bounds the length of an address in bytes.
const MaxURL = 2048

// Policy says where the callers of one tenant may be called back, and how.
type Policy struct {
	// Hosts are the only hosts that are called; *.example.com stands for every host below example.com. Empty is every
	// public address.
	Hosts []string
	// Private allows private and loopback addresses and plain HTTP: for dev, and for callers inside the same network.
	Private bool
	// Method is POST, or PUT as some of Payment Hub EE's callers expect; empty is POST.
	Method string
	// Signer signs what is sent; nil signs nothing.
	Signer *signature.Signer
}

// ErrForbidden is wrapped by every refusal of an address.
var ErrForbidden = errors.New("this address may not be called back")

func forbidden(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrForbidden, fmt.Sprintf(format, args...))
}

// Check says whether an address may be called, as far as its text tells; what its name resolves to is looked at when the
// connection is made. Errors wrap ErrForbidden and quote nothing of the address.
func (p Policy) Check(text string) error {
	u, err := url.Parse(text)
	switch {
	case len(text) > MaxURL:
		return forbidden("it is longer than %d bytes", MaxURL)
	case err != nil || u.Opaque != "" || u.Host == "" || !utf8.ValidString(text) || strings.ContainsFunc(text, unprintable):
		return forbidden("it is not an absolute URL")
	case u.Scheme != "https" && !(u.Scheme == "http" && p.Private):
		return forbidden("its scheme must be https")
	case u.User != nil:
		return forbidden("it holds a user name")
	case u.Fragment != "":
		return forbidden("it holds a fragment")
	case !p.listed(u.Hostname()):
		return forbidden("its host is not on the tenant's list")
	}
	return p.checkHost(u.Hostname())
}

func unprintable(c rune) bool { return c <= ' ' || c == 0x7f || c == '\\' }

// listed says whether a host is on the list of hosts, or there is none.
func (p Policy) listed(host string) bool {
	host = strings.TrimSuffix(strings.ToLower(host), ".")
	for _, allowed := range p.Hosts {
		allowed = strings.ToLower(allowed)
		if below, wild := strings.CutPrefix(allowed, "*"); wild && strings.HasPrefix(below, ".") {
			if strings.HasSuffix(host, below) && len(host) > len(below) {
				return true
			}
		} else if host == allowed {
			return true
		}
	}
	return len(p.Hosts) == 0
}

// checkHost refuses addresses that are none of the public ones, and names that some resolvers take for an address: 0x7f.1,
// 2130706433 or 017700000001 (the WHATWG URL standard calls them hosts that end in a number).
func (p Policy) checkHost(host string) error {
	if a, err := netip.ParseAddr(host); err == nil {
		return p.checkAddress(a)
	}
	last := strings.TrimSuffix(host, ".")
	last = last[strings.LastIndexByte(last, '.')+1:]
	switch {
	case last == "" || strings.HasPrefix(last, "0x") || strings.HasPrefix(last, "0X") || strings.Trim(last, "0123456789") == "":
		return forbidden("its host is neither a name nor an address")
	case strings.ContainsAny(host, "%:[]@"):
		return forbidden("its host is neither a name nor an address")
	case !p.Private && (strings.EqualFold(last, "localhost") || strings.EqualFold(last, "internal") || strings.EqualFold(last, "local")):
		return forbidden("its host is a name in a private network")
	}
	return nil
}

// special are the blocks beside private, loopback, link-local and multicast addresses that are not on the public Internet,
// or lead somewhere else (IANA special-purpose address registries; translations to IPv4 could name any inner host).
var special = prefixes(
	"0.0.0.0/8", "100.64.0.0/10", "192.0.0.0/24", "192.0.2.0/24", "192.88.99.0/24", "198.18.0.0/15", "198.51.100.0/24",
	"203.0.113.0/24", "240.0.0.0/4", "::/96", "64:ff9b::/96", "64:ff9b:1::/48", "100::/64", "2001::/23", "2001:db8::/32",
	"2002::/16", "3fff::/20", "5f00::/16", "fec0::/10",
)

func prefixes(texts ...string) (out []netip.Prefix) {
	for _, text := range texts {
		out = append(out, netip.MustParsePrefix(text))
	}
	return out
}

// checkAddress refuses an address that is not public. It is asked for the very address that is connected to.
func (p Policy) checkAddress(a netip.Addr) error {
	if p.Private {
		return nil
	}
	if a.Zone() != "" {
		return forbidden("its address is not public")
	}
	a = a.Unmap()
	if !a.IsGlobalUnicast() || a.IsPrivate() || a.IsLoopback() || a.IsLinkLocalUnicast() {
		return forbidden("its address is not public")
	}
	for _, block := range special {
		if block.Contains(a) {
			return forbidden("its address is not public")
		}
	}
	return nil
}
