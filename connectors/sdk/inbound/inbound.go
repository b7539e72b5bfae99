// Package inbound is for rails that call back: it tells them where, takes what they send there, and hands it to the flow that waits for it.
//
// Each piece of work has an address of its own ([Callbacks.URL]). It says whose the callback is and what it is about, and ends with a
// code that nobody can make without the key. So nothing is kept in the connector: any replica takes a callback, also after a restart.
// The rail gets a 200 once the message is in the hub's log, and not before; until then it calls again, and what comes twice counts once.
package inbound

import (
	"bytes"
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// minKey is the least length of a key, in bytes.
const minKey = 32

// maxBody bounds a callback, in bytes.
const maxBody = 1 << 20

// Options are what callbacks need. Rail, URL, Key and Hub are.
type Options struct {
	Rail string // what the rail is called at the hub's desk and in its metrics
	URL  string // where the rail reaches the handler, such as https://connector.example/acme
	Key  []byte // what codes are made with, at least 32 bytes: the same for all replicas, and after a restart
	Hub  string // the hub's HTTP listener, such as https://hub.example:8080
	// Client calls the hub. With mTLS it shows a certificate that the hub's connectors.clients names. Default one with a time-out of 10 s.
	Client *http.Client
	// Patience is how long the hub keeps a callback for a flow that does not wait for it yet; default a minute.
	Patience time.Duration
	Log      *slog.Logger // default none
}

// Callbacks is one rail's way back. It is safe for use by many goroutines.
type Callbacks struct{ o Options }

// New checks the options.
func New(o Options) (*Callbacks, error) {
	for name, address := range map[string]string{"URL": o.URL, "Hub": o.Hub} {
		if u, err := url.Parse(address); err != nil || u.Host == "" {
			return nil, fmt.Errorf("inbound: %s is %q: must be an address such as https://host.example", name, address)
		}
	}
	if len(o.Key) < minKey {
		return nil, fmt.Errorf("inbound: the key has %d bytes: must have at least %d (openssl rand -hex 32 makes one)", len(o.Key), minKey)
	}
	if o.Rail == "" {
		return nil, errors.New("inbound: the rail has no name")
	}
	o.URL, o.Hub = strings.TrimSuffix(o.URL, "/"), strings.TrimSuffix(o.Hub, "/")
	if o.Client == nil {
		o.Client = &http.Client{Timeout: 10 * time.Second}
	}
	if o.Patience <= 0 {
		o.Patience = time.Minute
	}
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	return &Callbacks{o}, nil
}

// About is what a callback is about, and all that the flow has to say to get it.
type About struct {
	Tenant  string // the institution whose payment it is
	Message string // the name of the message that the flow waits for
	Key     string // the correlation key that it waits with
}

// URL is where the rail calls back about a piece of work. Nobody else should be told it.
func (c *Callbacks) URL(a About) string {
	return c.o.URL + "/" + url.PathEscape(a.Tenant) + "/" + url.PathEscape(a.Message) + "/" + url.PathEscape(a.Key) + "/" + c.code(a)
}

// code is what nobody can guess who does not have the key.
func (c *Callbacks) code(a About) string {
	mac := hmac.New(sha256.New, c.o.Key)
	for _, part := range []string{a.Tenant, a.Message, a.Key} {
		fmt.Fprintf(mac, "%d:%s", len(part), part)
	}
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:18])
}

// Read makes the variables of a flow's message, a JSON object, of what a rail has sent. Its error says what is wrong with that, in words
// that the rail may see. A rail that signs is to be verified here; one that does not is to be asked, before anything it claims is
// believed. What says how a payment has ended is returned as a [Payment].
type Read func(r *http.Request, a About, body []byte) (variables any, err error)

// Handler takes callbacks, by whatever method. It looks at the end of the path alone, so it may be served at any place.
//
//	200 it is in the hub's log   400 read refuses it   403 the address is none of ours   503 call again
func (c *Callbacks) Handler(read Read) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		about, ours := c.about(r.URL.EscapedPath())
		if !ours {
			http.Error(w, "invalid callback URL", http.StatusForbidden)
			return
		}
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBody))
		if err != nil {
			http.Error(w, "the body did not arrive, or has more than 1 MiB", http.StatusBadRequest)
			return
		}
		variables, err := read(r, about, body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		if err := c.hand(r.Context(), about, variables, r.Method, body); err != nil {
			c.o.Log.Warn("cannot forward a callback; the rail must retry", "rail", c.o.Rail, "name", about.Message, "error", err)
			w.Header().Set("Retry-After", "1")
			http.Error(w, "not stored; retry", http.StatusServiceUnavailable)
		}
	})
}

// about reads the end of a path that URL made.
func (c *Callbacks) about(path string) (About, bool) {
	segments := strings.Split(path, "/")
	if len(segments) < 4 {
		return About{}, false
	}
	var part [4]string
	for i, segment := range segments[len(segments)-4:] {
		var err error
		if part[i], err = url.PathUnescape(segment); err != nil {
			return About{}, false
		}
	}
	a := About{Tenant: part[0], Message: part[1], Key: part[2]}
	return a, hmac.Equal([]byte(c.code(a)), []byte(part[3]))
}

// message is what the hub takes, see docs/concepts/payment-lifecycle.md.
type message struct {
	Tenant    string          `json:"tenant"`
	Channel   string          `json:"channel"`
	Source    string          `json:"source"`
	Name      string          `json:"name"`
	Key       string          `json:"key"`
	ID        string          `json:"id"`
	Variables json.RawMessage `json:"variables"`
	Raw       raw             `json:"raw"`
	Patience  int             `json:"patienceSeconds"`
	Facts     facts           `json:"facts,omitzero"`
	Aliases   []alias         `json:"aliases,omitempty"`
}

// raw is the callback as it came, without its address: that has the code.
type raw struct {
	Method string `json:"method"`
	Body   string `json:"body"`
}

// hand gives a message to the hub; nil means that it is in its log. Its id is made of what it says, so that a repeat is one.
func (c *Callbacks) hand(ctx context.Context, a About, variables any, method string, body []byte) error {
	m := message{
		Tenant: a.Tenant, Channel: c.o.Rail, Source: c.o.Rail, Name: a.Message, Key: a.Key, Raw: raw{method, string(body)}, Patience: int(c.o.Patience / time.Second),
	}
	if payment, is := variables.(Payment); is {
		payment.TransactionID, variables = cmp.Or(payment.TransactionID, a.Key), payment.Variables
		payment.describe(&m)
	}
	said, err := json.Marshal(variables)
	if err != nil {
		return err
	}
	id := sha256.Sum256(said)
	m.ID, m.Variables = a.Message+" "+a.Key+" "+hex.EncodeToString(id[:]), said
	text, err := json.Marshal(m)
	if err != nil {
		return err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, c.o.Hub+"/inbox/v1/messages", bytes.NewReader(text))
	if err != nil {
		return err
	}
	r.Header.Set("Content-Type", "application/json")
	answer, err := c.o.Client.Do(r)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusAccepted {
		why, _ := io.ReadAll(io.LimitReader(answer.Body, 1<<10)) // the status alone says enough
		return fmt.Errorf("the hub responded %d: %s", answer.StatusCode, why)
	}
	return nil
}
