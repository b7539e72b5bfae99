// The driver of the Go client. client_cases_test.go describes what it prints.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"log"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/shopspring/decimal"

	"github.com/payhub/payhub/connectors/client"
)

type command struct {
	Call, ID, Key string
	Body          json.RawMessage
	Query         map[string]string
	Seconds       time.Duration
	Settings      *struct {
		URL, Key  string
		TimeoutMs time.Duration
	}
}

var (
	hub          = &client.Client{URL: os.Getenv("HUB_URL"), Key: os.Getenv("API_KEY"), MaxAttempts: 3}
	errSignature = errors.New("signature")
)

func main() {
	decimal.MarshalJSONWithoutQuotes = true // A host program may set this.
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var c command
		if err := input.Decode(&c); err != nil {
			log.Fatal(err)
		}
		values, err := run(context.Background(), c)
		result := map[string]any{"values": values}
		if err != nil {
			result = map[string]any{"error": describe(err)}
		}
		if err := json.NewEncoder(os.Stdout).Encode(result); err != nil {
			log.Fatal(err)
		}
	}
}

func run(ctx context.Context, c command) ([]string, error) {
	query, header := url.Values{}, http.Header{}
	for name, value := range c.Query {
		query.Set(name, value)
		header.Set(name, value)
	}
	hub := hub
	if s := c.Settings; s != nil {
		hub = &client.Client{URL: s.URL, Key: s.Key, MaxAttempts: 2, Timeout: s.TimeoutMs * time.Millisecond}
	}
	switch c.Call {
	case "upload":
		batch, err := hub.UploadBatch(ctx, c.Key, strings.NewReader(bodyOf[string](c)))
		return []string{batch.ID}, err
	case "result":
		file, err := hub.BatchResult(ctx, c.ID)
		if err != nil {
			return nil, err
		}
		text, err := io.ReadAll(file)
		return []string{string(text)}, err
	case "create":
		return one(hub.CreatePayment(ctx, c.Key, bodyOf[client.PaymentRequest](c)))
	case "confirm":
		return one(hub.Confirm(ctx, c.ID, bodyOf[client.ConfirmRequest](c)))
	case "cancel":
		return one(hub.Cancel(ctx, c.ID))
	case "refund":
		return one(hub.Refund(ctx, c.ID, c.Key, bodyOf[client.RefundRequest](c)))
	case "wait":
		ctx, cancel := context.WithTimeout(ctx, c.Seconds*time.Second)
		defer cancel()
		return one(hub.Wait(ctx, c.ID))
	case "payments":
		return all(hub.Payments(ctx, query), payment)
	case "balance":
		balance, err := hub.Balance(ctx, "ACCOUNT_ID", c.ID)
		return []string{balance.Account + " " + balance.Currency}, err
	case "statement":
		return all(hub.Statement(ctx, "ACCOUNT_ID", c.ID, query), func(e client.StatementEntry) []string {
			return []string{fmt.Sprint(e.Payment, " ", e.Side, " ", e.Amount)}
		})
	case "events":
		return all(hub.Events(ctx, query), func(page client.EventList) (texts []string) {
			for _, e := range page.Items {
				texts = append(texts, event(e))
			}
			return append(texts, "next "+page.Next)
		})
	}
	verified, err := client.VerifyWebhook(c.Key, []byte(bodyOf[string](c)), header)
	if err != nil {
		return nil, errSignature
	}
	return []string{event(verified)}, nil
}

func bodyOf[T any](c command) (body T) {
	if err := json.Unmarshal(c.Body, &body); err != nil {
		log.Fatal(err)
	}
	return body
}

func one(p client.Payment, err error) ([]string, error) { return payment(p), err }

func all[T any](items iter.Seq2[T, error], show func(T) []string) (texts []string, _ error) {
	for item, err := range items {
		if err != nil {
			return nil, err
		}
		texts = append(texts, show(item)...)
	}
	return texts, nil
}

func payment(p client.Payment) []string {
	return []string{fmt.Sprint(p.ID, " ", p.Kind, " ", p.State, " ", p.Amount)}
}

func event(e client.Event) string {
	switch {
	case e.Payment != nil:
		return e.Type + " " + e.Payment.ID
	case e.Batch != nil:
		return e.Type + " " + e.Batch.ID
	}
	return e.Type + " -"
}

func describe(err error) string {
	if rejection, ok := errors.AsType[*client.Error](err); ok {
		text := fmt.Sprint("api ", rejection.Status, " ", rejection.Code)
		for _, e := range rejection.Errors {
			text += " " + e.Field
		}
		return text
	}
	if unknown, ok := errors.AsType[*client.UnknownOutcomeError](err); ok {
		return "unknown " + unknown.IdempotencyKey
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return "timeout"
	}
	if errors.Is(err, errSignature) {
		return "signature"
	}
	return "other " + err.Error()
}
