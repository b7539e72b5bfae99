package guard

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"slices"
)

type serial struct{ issuer, number string }

// revocations are the entries of certificate revocation lists. The file is trusted like the CA file, so neither a list's signature nor
// its next update is checked.
type revocations map[serial]bool

// parseRevocations reads one list in DER, or any number in PEM.
func parseRevocations(content []byte) (revocations, error) {
	lists := [][]byte{content}
	if bytes.Contains(content, []byte("-----BEGIN")) {
		lists = nil
		for block, rest := pem.Decode(content); block != nil; block, rest = pem.Decode(rest) {
			lists = append(lists, block.Bytes)
		}
		if len(lists) != bytes.Count(content, []byte("-----BEGIN")) {
			return nil, errors.New("a PEM block is incomplete")
		}
	}
	revoked := revocations{}
	for _, der := range lists {
		list, err := x509.ParseRevocationList(der)
		if err != nil {
			return nil, err
		}
		for _, entry := range list.RevokedCertificateEntries {
			revoked[serial{string(list.RawIssuer), entry.SerialNumber.String()}] = true
		}
	}
	return revoked, nil
}

// cover reports whether any certificate of a chain is revoked.
func (r revocations) cover(chain []*x509.Certificate) bool {
	return len(r) > 0 && slices.ContainsFunc(chain, func(c *x509.Certificate) bool {
		return r[serial{string(c.RawIssuer), c.SerialNumber.String()}]
	})
}
