package main

import (
	"context"
	"crypto/hmac"
	"crypto/sha512"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
)

// webhook acknowledges an event only once payhub has it, so the bank's retries take the place of a queue.
func (a *adapter) webhook(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, "the body cannot be read", http.StatusBadRequest)
		return
	}
	mac := hmac.New(sha512.New, []byte(a.bank.secret))
	mac.Write(body)
	if !hmac.Equal([]byte(r.Header.Get("X-Signature")), hex.AppendEncode(nil, mac.Sum(nil))) {
		http.Error(w, "the signature is wrong", http.StatusUnauthorized)
		return
	}
	if err := a.forward(r.Context(), body); err != nil {
		slog.Warn("webhook failed", "error", err)
		http.Error(w, "send the event again", http.StatusBadGateway)
	}
}

func (a *adapter) forward(ctx context.Context, body []byte) error {
	var event struct{ Data transaction }
	if err := json.Unmarshal(body, &event); err != nil {
		return fmt.Errorf("read the event: %w", err)
	}
	result, err := event.Data.outcome()
	if err != nil {
		return err
	}
	// An event can overtake the response to the PUT, and then payhub does not know the bank's id yet.
	result.Reference = event.Data.Reference
	return a.hub.push(ctx, result)
}

// hub is a client of payhub's route for pushed results.
type hub struct {
	client   *http.Client
	url, key string
}

func (h hub) push(ctx context.Context, result outcome) error {
	req, err := newRequest(ctx, http.MethodPost, h.url, h.key, result)
	if err != nil {
		return err
	}
	resp, err := h.client.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK && resp.StatusCode != http.StatusAccepted {
		return fmt.Errorf("payhub responded with %s", resp.Status)
	}
	return nil
}
