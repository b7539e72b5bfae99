package elasticsearch

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/payhub/payhub/internal/platform/deadpeer"
)

// maxAnswer bounds what is read of an answer, in bytes.
const maxAnswer = 64 << 20

// errTooLong is an answer that has more than that.
var errTooLong = errors.New("the response is too long")

// client calls the API of one cluster at any of its addresses.
type client struct {
	http *http.Client
	urls []string
	next int // the address that answered last
	user string
	pass string
	key  string
	wait time.Duration
}

func newClient(s *Settings) (*client, error) {
	settings := &tls.Config{MinVersion: tls.VersionTLS12}
	if s.CA != "" {
		text, err := os.ReadFile(s.CA)
		if err != nil {
			return nil, fmt.Errorf("ca: %w", err)
		}
		settings.RootCAs = x509.NewCertPool()
		if !settings.RootCAs.AppendCertsFromPEM(text) {
			return nil, fmt.Errorf("ca: %s holds no certificate in PEM form", s.CA)
		}
	}
	if s.Cert != "" {
		pair, err := tls.LoadX509KeyPair(s.Cert, s.Key)
		if err != nil {
			return nil, fmt.Errorf("cert and key: %w", err)
		}
		settings.Certificates = []tls.Certificate{pair}
	}
	transport := deadpeer.Transport()
	transport.TLSClientConfig = settings
	c := &client{http: &http.Client{Transport: transport}, user: s.User, pass: s.Password, key: s.APIKey, wait: s.Timeout}
	for _, one := range strings.Split(s.URL, ",") {
		c.urls = append(c.urls, strings.TrimRight(strings.TrimSpace(one), "/"))
	}
	return c, nil
}

// clone is a client for another goroutine, with the same connections.
func (c *client) clone() *client {
	other := *c
	return &other
}

// refusal is an answer of the server that is no success.
type refusal struct {
	status int
	reason string
}

func (r *refusal) Error() string {
	switch r.status {
	case http.StatusUnauthorized, http.StatusForbidden:
		return fmt.Sprintf("the server rejected the request (HTTP %d): %s: check the exporter's user, password or apiKey, and their permissions", r.status, r.reason)
	}
	return fmt.Sprintf("the server rejected the request (HTTP %d): %s", r.status, r.reason)
}

// call sends a request to the first address that can be reached and reads the JSON answer into it. An answer that is
// no success is a *refusal.
func (c *client) call(ctx context.Context, method, path string, body []byte, answer any) error {
	var failed error
	for range c.urls {
		err := c.callAt(ctx, c.urls[c.next]+path, method, body, answer)
		var no *refusal
		if err == nil || errors.As(err, &no) || ctx.Err() != nil {
			return err
		}
		failed = errors.Join(failed, err)
		c.next = (c.next + 1) % len(c.urls)
	}
	return failed
}

func (c *client) callAt(ctx context.Context, url, method string, body []byte, answer any) error {
	ctx, cancel := context.WithTimeout(ctx, c.wait)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	if strings.HasSuffix(url, "/_bulk") {
		request.Header.Set("Content-Type", "application/x-ndjson")
	}
	switch {
	case c.key != "":
		request.Header.Set("Authorization", "ApiKey "+c.key)
	case c.user != "":
		request.SetBasicAuth(c.user, c.pass)
	}
	response, err := c.http.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(io.LimitReader(response.Body, maxAnswer+1))
	if err != nil {
		return fmt.Errorf("%s: the response was cut off: %w", url, err)
	}
	if len(text) > maxAnswer {
		return errTooLong
	}
	if response.StatusCode/100 != 2 {
		return &refusal{response.StatusCode, reasonOf(text)}
	}
	if answer == nil {
		return nil
	}
	if err := json.Unmarshal(text, answer); err != nil {
		return fmt.Errorf("%s: the response is not from Elasticsearch or OpenSearch: %w", url, err)
	}
	return nil
}

// cause is how the server words an error.
type cause struct {
	Type   string `json:"type"`
	Reason string `json:"reason"`
	By     *cause `json:"caused_by"`
}

func (c *cause) String() string {
	text := c.Type + ": " + c.Reason
	if c.By != nil {
		text += ": " + c.By.String()
	}
	return text
}

// reasonOf finds the words in an answer that is no success. A proxy before the server answers in any form.
func reasonOf(text []byte) string {
	var answer struct {
		Error cause `json:"error"`
	}
	if json.Unmarshal(text, &answer) == nil && answer.Error.Type != "" {
		return answer.Error.String()
	}
	words := strings.Join(strings.Fields(string(text)), " ")
	return words[:min(len(words), 300)]
}
