package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"os"

	"github.com/payhub/payhub/connectors/client"
	"github.com/shopspring/decimal"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	ctx, hub := context.Background(), &client.Client{URL: os.Getenv("HUB_URL"), Key: os.Getenv("API_KEY")}
	shop := client.PartyRequest{Type: "ACCOUNT_ID", ID: "green-shop"}
	customer := client.PartyRequest{Type: "MSISDN", ID: "254708374149", Institution: "simrail"}
	supplier := client.PartyRequest{Type: "MSISDN", ID: "254711223344", Institution: "simrail"}
	order := rand.Text() // Store it before you pay. It makes the idempotency keys.

	types, ended := []string{"payment.committed", "payment.aborted"}, make(chan *client.Payment)
	webhook := must(hub.CreateWebhook(ctx, "shop", client.WebhookRequest{URL: "http://127.0.0.1:9000", Types: types}))
	go http.ListenAndServe("127.0.0.1:9000", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		ended <- must(client.VerifyWebhook(webhook.Secret, must(io.ReadAll(r.Body)), r.Header)).Payment
	}))

	request := client.PaymentRequest{From: &customer, To: shop, Amount: decimal.NewFromInt(25), Currency: "USD"}
	sale := must(hub.CreatePayment(ctx, order, request))
	for payment := range ended {
		if payment.ID == sale.ID {
			fmt.Println("collection", payment.State)
			break
		}
	}

	refund := must(hub.Refund(ctx, sale.ID, order+"-refund", client.RefundRequest{Amount: new(decimal.NewFromInt(5))}))
	fmt.Println("refund", must(hub.Wait(ctx, refund.ID)).State)

	request = client.PaymentRequest{From: &shop, To: supplier, Amount: decimal.NewFromInt(20), Currency: "USD"}
	payout := must(hub.CreatePayment(ctx, order+"-supplier", request))
	fmt.Println("payout", must(hub.Wait(ctx, payout.ID)).State)
}
