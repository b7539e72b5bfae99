// Package webhook delivers the event feed to standing receivers, as the Standard Webhooks specification describes.
//
// A tenant's webhooks are entries of a register in the engine, so they are replicated and backed up. Each webhook is a consumer of the
// feed, with a cursor and a queue in the operations store. Every hub node runs one sender for each webhook. One of them reserves
// the queue while it has work, and leases keep them from sending the same delivery in any case.
// A delivery costs the engine nothing, and a dead receiver holds back only its own cursor.
//
// A sender sleeps until the node's dispatcher sees a new event with one of its topics.
package webhook

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/hub/internal/clients/feed"
)

// webhook is an entry of the register. A later entry with the same ID replaces it.
type webhook struct {
	ID     string `json:"id"`
	Tenant string `json:"tenantId"`
	// Owner is the caller whose accounts limit the webhook; empty if it gets all of the tenant's events.
	Owner string   `json:"owner,omitempty"`
	URL   string   `json:"url"`
	Types []string `json:"types,omitempty"`
	// StopOnGone lets the receiver disable the webhook with the status 410.
	StopOnGone bool `json:"stopOnGone,omitempty"`
	// Headers are the webhook's own, encrypted under the hub's key.
	Headers []byte `json:"encryptedHeaders,omitempty"`
	// The secrets are derived from these salts, so that the log has none. The previous one signs until PreviousUntil.
	Salt          string    `json:"salt"`
	PreviousSalt  string    `json:"previousSalt,omitempty"`
	PreviousUntil time.Time `json:"previousUntil,omitzero"`
	// Rotation identifies the request that set Salt.
	Rotation string `json:"rotation,omitempty"`
	// Seal proves that a node with the same key has written the entry.
	Seal    string `json:"seal"`
	Deleted bool   `json:"deleted,omitempty"`
	// Disabled is why nothing is sent any more. It is final.
	Disabled string `json:"disabled,omitempty"`
	// By has made this change. An entry of an earlier release has no CreatedBy.
	By        string `json:"by"`
	CreatedBy string `json:"createdBy,omitempty"`
	// Serial orders a tenant's changes across the generations of its register.
	Serial int64 `json:"serial"`
	// CreatedAt and ChangedAt default to the time of the entry, which is by the engine's clock like the times of events.
	CreatedAt time.Time `json:"createdAt,omitzero"`
	ChangedAt time.Time `json:"changedAt,omitzero"`
}

func (w webhook) tombstone(by string) webhook {
	return webhook{ID: w.ID, Tenant: w.Tenant, Owner: w.Owner, Deleted: true, By: by}
}

func (w webhook) wants(e feed.Event) bool {
	if e.Timestamp.Before(w.CreatedAt) {
		return false
	}
	return len(w.Types) == 0 && e.Batch == nil || slices.Contains(w.Types, e.Type)
}

// Key is the hub's secret, from which those of the webhooks are derived.
type Key []byte

func (k Key) secret(w webhook, salt string) []byte {
	return mac(k, fmt.Appendf(nil, "webhook secret %q %q", w.ID, salt))
}

func (k Key) secretText(w webhook) string {
	return "whsec_" + base64.StdEncoding.EncodeToString(k.secret(w, w.Salt))
}

func (k Key) seal(w webhook) string {
	return base64.StdEncoding.EncodeToString(mac(k, fmt.Appendf(nil, "webhook seal %q", []string{w.ID, w.Tenant, w.Owner, w.URL, w.Salt})))
}

// sealed reports whether this key gives the secret that the webhook's owner has.
func (k Key) sealed(w webhook) bool { return hmac.Equal([]byte(w.Seal), []byte(k.seal(w))) }

// sign returns the headers of one attempt.
func (k Key) sign(w webhook, eventID string, body []byte, now time.Time) http.Header {
	salts := []string{w.Salt}
	if now.Before(w.PreviousUntil) {
		salts = append(salts, w.PreviousSalt)
	}
	timestamp := strconv.FormatInt(now.Unix(), 10)
	signed := fmt.Appendf(nil, "%s.%s.%s", eventID, timestamp, body)
	var signatures []string
	for _, salt := range salts {
		signatures = append(signatures, "v1,"+base64.StdEncoding.EncodeToString(mac(k.secret(w, salt), signed)))
	}
	header := http.Header{"Webhook-Id": {eventID}, "Webhook-Timestamp": {timestamp}, "Webhook-Signature": {strings.Join(signatures, " ")}}
	own, _ := k.headersOf(w) // An error is an obstacle, and then nothing is sent.
	for name, value := range own {
		header.Set(name, value)
	}
	return header
}

func mac(key, message []byte) []byte {
	h := hmac.New(sha256.New, key)
	h.Write(message)
	return h.Sum(nil)
}
