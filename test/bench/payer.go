package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/internal/sim/chaos/bank"
)

// payers is how many callers make payments at a time.
const payers = 64

// lookAgain is how long a caller waits before it calls again: it prefers to wait for the end, which not every server and moment allows.
const lookAgain = 50 * time.Millisecond

// maxDropped is how many dropped requests a client retries before it fails the run.
const maxDropped = 20

// maxUnavailable is how many responses with 503 a client retries before it fails the run. /v1 reports a timeout with that status, but
// also a place that is down.
const maxUnavailable = 1000

// parties returns the phone numbers between which a caller pays.
type parties func(caller int) (payer, payee string)

// to has all callers pay from the demo payer's account.
func to(payee string) parties {
	return func(int) (string, string) { return bank.PayerPhone, payee }
}

// payer is a client of the payment API.
type payer struct {
	entrance entrance
	bases    []string
	tenant   string
	apiKey   string
	parties  parties
	http     *http.Client
	run      int64        // keeps the keys apart from those of other clients of the same servers
	made     atomic.Int64 // payments, those of warm-ups included
	shed     atomic.Int64 // requests that were rejected for overload
	dropped  atomic.Int64 // requests whose connection closed without a response

	unavailable atomic.Int64 // responses with 503
}

func (n nodes) newPayer(between parties) *payer {
	// The client closes an idle connection before the server does, so that no request races with that.
	transport := &http.Transport{MaxIdleConnsPerHost: overloadPayers, IdleConnTimeout: 5 * time.Second}
	transport.TLSClientConfig = &tls.Config{RootCAs: n[0].roots}
	return &payer{
		bases: n.paymentAPIs(), tenant: bank.PayerTenant, parties: between, run: time.Now().UnixNano(),
		http: &http.Client{Transport: transport}, apiKey: n[0].apiKey, entrance: throughV1,
	}
}

// next returns the function with which a loop makes its payments.
func (c *payer) next(ctx context.Context) func(caller, n int) error {
	return func(caller, _ int) error { return c.one(ctx, caller, fmt.Sprint("bench-", c.run, "-", c.made.Add(1))) }
}

// one makes a payment of a cent and waits until it is COMMITTED. Each caller keeps to one node.
func (c *payer) one(ctx context.Context, caller int, id string) error {
	_, err := c.pay(ctx, caller, id)
	return err
}

func (c *payer) body(caller int) string {
	payer, payee := c.parties(caller)
	return fmt.Sprintf(c.entrance.body, payer, payee)
}

// pay is one, and also returns the payment's id.
func (c *payer) pay(ctx context.Context, caller int, key string) (string, error) {
	var shown shownPayment
	if err := c.call(ctx, http.MethodPost, c.bases[caller%len(c.bases)]+c.entrance.path, key, c.body(caller), &shown); err != nil {
		return "", err
	}
	return c.await(ctx, caller, key, shown)
}

// await polls a payment until it has ended, and returns its id.
func (c *payer) await(ctx context.Context, caller int, key string, shown shownPayment) (_ string, err error) {
	payments := c.bases[caller%len(c.bases)] + c.entrance.path
	for err == nil && shown.isOpen() {
		if shown.state() != "" { // The POST of /channel does not wait, and has no state.
			err = pause(ctx, lookAgain)
		}
		if err == nil {
			err = c.call(ctx, http.MethodGet, payments+"/"+shown.id(), key, "", &shown)
		}
	}
	if err == nil && shown.state() != "COMMITTED" {
		err = fmt.Errorf("payment %s is %s", shown.id(), shown.state())
	}
	return shown.id(), err
}

func (c *payer) call(ctx context.Context, method, url, id, body string, into any) error {
	request, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader([]byte(body)))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Platform-TenantId", c.tenant)
	request.Header.Set("Idempotency-Key", id)
	if c.entrance == throughChannel {
		request.Header.Set("X-CorrelationID", id)
	}
	if strings.HasSuffix(url, batchFiles) {
		request.Header.Set("X-CorrelationID", id)
		request.Header.Set("Type", "raw")
	}
	request.Header.Set("Prefer", "wait=8")
	if c.apiKey != "" {
		request.Header.Set("Authorization", "Bearer "+c.apiKey)
	}
	answer, err := c.http.Do(request)
	if errors.Is(err, io.EOF) && c.dropped.Add(1) <= maxDropped { // the idempotency key makes the retry safe
		return c.call(ctx, method, url, id, body, into)
	}
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		return err
	}
	overloaded := answer.StatusCode == http.StatusTooManyRequests || answer.StatusCode == http.StatusGatewayTimeout
	timedOut := answer.StatusCode == http.StatusServiceUnavailable && c.unavailable.Add(1) <= maxUnavailable
	if overloaded || timedOut { // as a caller should: the same again, later
		c.shed.Add(1)
		seconds, _ := strconv.Atoi(answer.Header.Get("Retry-After")) // 0 without the header
		if err := pause(ctx, max(lookAgain, time.Duration(seconds)*time.Second)); err != nil {
			return err
		}
		return c.call(ctx, method, url, id, body, into)
	}
	if answer.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("%s %s: %s: %s", method, url, answer.Status, text)
	}
	return json.Unmarshal(text, into)
}
