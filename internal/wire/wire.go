// Package wire makes the HTTP requests of connectors, rails and adapters. It alone decides whether a failed request may have left.
package wire

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/flows/contract/money"
)

// Request is one call.
type Request struct {
	Method, URL string
	Header      http.Header
	// Body is sent as JSON, nil for none.
	Body any
	// Padding is the number of blanks that follow the JSON.
	Padding int
	// Stream, unless nil, reads an answer with the status 200 as it arrives, however long it is. The Reply has no Body then.
	Stream func(io.Reader) error
	// AnyStatus returns a 429 as a Reply. Set it if the 429 may come from a gateway whose system has executed the request.
	AnyStatus bool
}

// Reply is what came back, whatever its status.
type Reply struct {
	Status int
	Header http.Header
	Body   []byte
}

// mostBytes bounds an answer that is kept in memory.
const mostBytes = 16 << 20

// Call sends a JSON request with [Do], and reads the response.
func Call(ctx context.Context, client *http.Client, request Request) (Reply, error) {
	var body io.Reader
	if request.Body != nil {
		text, err := json.Marshal(request.Body)
		if err != nil {
			return Reply{}, NotSent{fmt.Errorf("write the request: %w", err)}
		}
		body = bytes.NewReader(append(text, strings.Repeat(" ", request.Padding)...))
	}
	r, err := http.NewRequestWithContext(ctx, request.Method, request.URL, body)
	if err != nil {
		return Reply{}, NotSent{err}
	}
	for name, values := range request.Header {
		r.Header[name] = values
	}
	if body != nil {
		r.Header.Set("Content-Type", "application/json")
	}
	r.Header.Set("Accept", "application/json")
	answer, err := Do(client, r)
	if err != nil {
		return Reply{}, err
	}
	defer func() { _ = answer.Body.Close() }() // the error of reading is what counts
	text, err := request.read(answer)
	if err != nil {
		return Reply{}, fmt.Errorf("read the response: %w", err)
	}
	if answer.StatusCode == http.StatusTooManyRequests && !request.AnyStatus {
		_, busy, _ := limit.Refused(answer, time.Now())
		return Reply{}, NotSent{busy}
	}
	return Reply{Status: answer.StatusCode, Header: answer.Header, Body: text}, nil
}

// read reads the body of an answer: all of it, or it fails.
func (r Request) read(answer *http.Response) ([]byte, error) {
	if r.Stream != nil && answer.StatusCode == http.StatusOK {
		if err := r.Stream(answer.Body); err != nil {
			return nil, err
		}
		_, _ = io.CopyN(io.Discard, answer.Body, 512) // a decoder stops before the end, and only a drained connection is reused
		return nil, nil
	}
	text, err := io.ReadAll(io.LimitReader(answer.Body, mostBytes+1))
	if len(text) > mostBytes {
		return nil, fmt.Errorf("it has more than %d MiB (check that the URL is that of the account system's API)", mostBytes>>20)
	}
	return text, err
}

// Wait waits a moment before a call is repeated, false when the caller gives up first.
func Wait(ctx context.Context, pause time.Duration) bool {
	timer := time.NewTimer(pause)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// Amount reads a JSON number or decimal string with any number of trailing zeros as an amount of a currency, of any sign.
func Amount(text json.Number, currency string) (money.Amount, error) {
	plain := strings.Trim(string(text), `"`)
	if whole, places, point := strings.Cut(plain, "."); point {
		plain = whole
		if places = strings.TrimRight(places, "0"); places != "" {
			plain += "." + places
		}
	}
	if plain == "-0" {
		plain = "0"
	}
	return money.ParseSigned(plain, currency)
}
