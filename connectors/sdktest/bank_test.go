//go:build integration || slow

package sdktest_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
)

type payment struct {
	Amount string `json:"amount" required:"true" pattern:"^[0-9]+(\\.[0-9]{2})?$"`
	Payee  struct {
		ID string `json:"id" required:"true"`
	} `json:"payee" required:"true"`
}

type receipt struct {
	Reference string `json:"reference"`
}

type (
	job     = sdk.Job[payment]
	outcome = sdk.MaybeUnknown[receipt]
)

// bank is a sound connector of the kit's own target. Each field that is set breaks it in one way.
type bank struct {
	sdktest.Setup
	key     func(job) string                          // instead of the job's idempotency key
	send    func(*bank, context.Context, job) outcome // instead of its own
	resolve func(*bank, context.Context, job) outcome
	trust   bool // any answer with status 200
	hang    bool // no deadline of its own
	loud    bool // prints what it sends
}

func (b *bank) handlers(s sdktest.Setup) []sdk.Handler {
	c := *b
	c.Setup = s
	send, resolve := (*bank).pay, (*bank).find
	if b.send != nil {
		send = b.send
	}
	if b.resolve != nil {
		resolve = b.resolve
	}
	return []sdk.Handler{sdk.HandleResolving("bank.pay",
		func(ctx context.Context, j job) outcome { return resolve(&c, ctx, j) },
		sdk.Resolving[payment, receipt]{Do: func(ctx context.Context, j job) outcome { return send(&c, ctx, j) }},
		s.Options()...)}
}

func (b *bank) keyOf(j job) string {
	if b.key != nil {
		return b.key(j)
	}
	return j.IdempotencyKey
}

// pay sends the payment.
func (b *bank) pay(ctx context.Context, j job) outcome {
	key := b.keyOf(j)
	body, err := json.Marshal(j.Variables)
	if err != nil {
		return sdk.Fatal[receipt](err)
	}
	status, answer, err := b.call(ctx, http.MethodPost, "/payments", key, j.Headers["auth"], body)
	switch {
	case err != nil:
		return sdk.Unknown[receipt](err)
	case status == http.StatusOK:
		return b.read(answer, key)
	}
	return sdk.Unknown[receipt](fmt.Errorf("the bank answered %d: %s", status, answer))
}

// find asks what became of it.
func (b *bank) find(ctx context.Context, j job) outcome {
	key := b.keyOf(j)
	status, answer, err := b.call(ctx, http.MethodGet, "/payments/"+key, "", j.Headers["auth"], nil)
	switch {
	case err != nil:
		return sdk.Unknown[receipt](err)
	case status == http.StatusOK:
		return b.read(answer, key)
	case status == http.StatusNotFound:
		return sdk.NotSent[receipt](errors.New("the bank has no trace of it"))
	}
	return sdk.Unknown[receipt](fmt.Errorf("the bank answered %d", status))
}

// read believes an answer only when it is about the key.
func (b *bank) read(answer []byte, key string) outcome {
	var got struct{ ID, Key string }
	if err := json.Unmarshal(answer, &got); err != nil || got.Key != key && !b.trust {
		return sdk.Unknown[receipt](errors.New("the bank's answer is about something else"))
	}
	return sdk.Done(receipt{got.ID})
}

var client = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}

func (b *bank) call(ctx context.Context, method, path, key, auth string, body []byte) (int, []byte, error) {
	if !b.hang {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, b.CallTimeout)
		defer cancel()
	}
	r, err := http.NewRequestWithContext(ctx, method, b.Target.URL()+path, bytes.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	r.Header.Set("Authorization", auth)
	if key != "" {
		r.Header.Set("Idempotency-Key", key)
	}
	if b.loud {
		fmt.Fprintln(b.Log, "sending with", auth)
	}
	response, err := client.Do(r)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	var answer bytes.Buffer
	_, err = answer.ReadFrom(response.Body)
	return response.StatusCode, answer.Bytes(), err
}

// subject is a bank as the kit wants it.
func (b *bank) subject(options ...sdk.WorkerOption) sdktest.Subject {
	return sdktest.Subject{
		JobType: "bank.pay", Variables: `{"amount":"10.50","payee":{"id":"27713803912"}}`,
		Headers: map[string]string{"auth": "Bearer {{secrets.BANK}}"}, Secret: "BANK",
		Start: sdktest.InProcess(b.handlers, options...),
	}
}

// counter counts by name.
type counter struct {
	mu sync.Mutex
	n  map[string]int
}

func (c *counter) next(name string) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.n == nil {
		c.n = map[string]int{}
	}
	c.n[name]++
	return c.n[name]
}
