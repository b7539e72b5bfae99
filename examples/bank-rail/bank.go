package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
)

// bank is a client of the provider's API.
type bank struct {
	client      *http.Client
	url, secret string
}

// bankError is a response by which the bank refuses a request. A server's error is none, because it proves nothing.
type bankError struct{ code string }

func (e bankError) Error() string { return fmt.Sprintf("the bank responded with the code %q", e.code) }

// codeOf returns the bank's code in err, or "" if the bank has refused nothing.
func codeOf(err error) string {
	refusal, _ := errors.AsType[bankError](err)
	return refusal.code
}

// call sends body, unless it is nil, and decodes the data of the response.
func (b bank) call(ctx context.Context, method, path string, body, data any) error {
	req, err := newRequest(ctx, method, b.url+path, b.secret, body)
	if err != nil {
		return err
	}
	resp, err := b.client.Do(req)
	if err != nil {
		// The outer error has the URL, which may contain an account number.
		return fmt.Errorf("call the bank: %w", errors.Unwrap(err))
	}
	defer resp.Body.Close()
	if resp.StatusCode >= http.StatusInternalServerError {
		return fmt.Errorf("the bank responded with %s", resp.Status)
	}
	envelope := struct {
		Code string `json:"code"`
		Data any    `json:"data"`
	}{Data: data}
	if err := json.NewDecoder(resp.Body).Decode(&envelope); err != nil {
		return fmt.Errorf("read the bank's response: %w", err)
	}
	if resp.StatusCode != http.StatusOK {
		return bankError{envelope.Code}
	}
	return nil
}

func newRequest(ctx context.Context, method, url, token string, body any) (*http.Request, error) {
	var encoded bytes.Buffer
	if body != nil {
		if err := json.NewEncoder(&encoded).Encode(body); err != nil {
			return nil, err
		}
	}
	req, err := http.NewRequestWithContext(ctx, method, url, &encoded)
	if err != nil {
		return nil, err
	}
	req.Header.Set("Authorization", "Bearer "+token)
	req.Header.Set("Content-Type", "application/json")
	return req, nil
}
