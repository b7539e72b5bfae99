package webhook

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
)

// maxAddressAndHeaders keeps a tenant's webhooks within one message.
const maxAddressAndHeaders = 600

// The headers that the hub sets, or that concern the connection.
var (
	reservedHeaders  = []string{"Connection", "Expect", "Host", "Keep-Alive", "Te", "Traceparent", "Tracestate", "Trailer", "Upgrade"}
	reservedPrefixes = []string{"Content-", "Proxy-", "Transfer-", "Webhook-"}
)

var errForeignHeaders = errors.New("its headers were encrypted with another hub.key: set them again")

// requestedHeaders validates the headers of a creation or a change, and returns them encrypted for the webhook with an id.
func (s *Service) requestedHeaders(id string, wanted settings) ([]byte, error) {
	if len(wanted.Headers) == 0 {
		return nil, nil
	}
	headers := map[string]string{}
	for _, given := range slices.Sorted(maps.Keys(wanted.Headers)) {
		name := http.CanonicalHeaderKey(given)
		hasPrefix := func(prefix string) bool { return strings.HasPrefix(name, prefix) }
		if slices.Contains(reservedHeaders, name) || slices.ContainsFunc(reservedPrefixes, hasPrefix) {
			return nil, rest.Invalid("headers."+given, "is reserved for the hub")
		}
		if _, isRepeated := headers[name]; isRepeated {
			return nil, rest.Invalid("headers."+given, "occurs more than once")
		}
		headers[name] = wanted.Headers[given]
	}
	plain, _ := json.Marshal(headers) // strings always have a JSON form
	if len(plain)+len(wanted.URL) > maxAddressAndHeaders {
		return nil, rest.Invalid("headers", "and url together have more than %d bytes", maxAddressAndHeaders)
	}
	return s.Key.encryptHeaders(id, plain), nil
}

// encryptHeaders derives the nonce from the text, so that a repeated request gives the same bytes.
func (k Key) encryptHeaders(id string, plain []byte) []byte {
	aead := k.headersCipher(id)
	nonce := mac(k, fmt.Appendf(nil, "webhook nonce %q %q", id, plain))[:aead.NonceSize()]
	return aead.Seal(slices.Clone(nonce), nonce, plain, nil)
}

// headersOf decrypts a webhook's own headers.
func (k Key) headersOf(w webhook) (headers map[string]string, err error) {
	if len(w.Headers) == 0 {
		return nil, nil
	}
	aead := k.headersCipher(w.ID)
	if len(w.Headers) < aead.NonceSize() {
		return nil, errForeignHeaders
	}
	plain, err := aead.Open(nil, w.Headers[:aead.NonceSize()], w.Headers[aead.NonceSize():], nil)
	if err != nil {
		return nil, errForeignHeaders
	}
	err = json.Unmarshal(plain, &headers)
	return headers, err
}

func (k Key) headersCipher(id string) cipher.AEAD {
	block, _ := aes.NewCipher(mac(k, fmt.Appendf(nil, "webhook headers %q", id))) // the key has 32 bytes
	aead, _ := cipher.NewGCM(block)                                               // AES has the block size of GCM
	return aead
}
