package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strings"

	"github.com/shopspring/decimal"
)

// request is a call of a route. It has a body for JSON, a file, or neither.
type request struct {
	method, path, idempotencyKey string
	query                        url.Values
	body                         any
	file                         io.Reader
}

// Do calls any JSON route with retries, and decodes the response into result. idempotencyKey may be empty, and body and result may be nil.
func (c *Client) Do(ctx context.Context, method, path, idempotencyKey string, body, result any) error {
	return c.do(ctx, request{method: method, path: path, idempotencyKey: idempotencyKey, body: body}, func(text []byte) error {
		if result == nil {
			return nil
		}
		return json.Unmarshal(text, result)
	})
}

func call[T any](ctx context.Context, c *Client, r request) (result T, err error) {
	err = c.do(ctx, r, func(text []byte) error { return json.Unmarshal(text, &result) })
	return result, err
}

// download reads the whole file first, so that a broken download is repeated and never looks like a shorter file.
func download(ctx context.Context, c *Client, r request) (file io.Reader, err error) {
	err = c.do(ctx, r, func(text []byte) error {
		file = bytes.NewReader(text)
		return nil
	})
	return file, err
}

// build returns the request that each attempt copies. Its errors quote neither the address nor a header, which may hold secrets.
func (c *Client) build(ctx context.Context, r request) (_ *http.Request, err error) {
	var content []byte
	contentType := "application/json"
	if r.file != nil {
		contentType = "application/octet-stream"
		content, err = io.ReadAll(r.file)
	} else if r.body != nil {
		content, err = json.Marshal(r.body)
	}
	if err != nil {
		return nil, err
	}
	address := strings.TrimSuffix(c.URL, "/") + r.path
	if len(r.query) > 0 {
		address += "?" + r.query.Encode()
	}
	built, err := http.NewRequestWithContext(ctx, r.method, address, bytes.NewReader(content))
	if err != nil || built.URL.Host == "" || built.URL.Scheme != "http" && built.URL.Scheme != "https" {
		return nil, errors.New("payhub: the URL must be like https://hub.example")
	}
	built.Header = http.Header{"Content-Type": {contentType}, "Prefer": {"wait=5"}}
	headers := map[string]string{"Platform-TenantId": c.Tenant, "Idempotency-Key": r.idempotencyKey}
	if key := strings.TrimSpace(c.Key); key != "" { // A key from a file ends in a line break.
		headers["Authorization"] = "Bearer " + key
	}
	for name, value := range headers {
		if strings.ContainsFunc(value, func(r rune) bool { return r < ' ' || r > '~' }) {
			return nil, fmt.Errorf("payhub: the header %s must be printable ASCII", name)
		}
		if value != "" {
			built.Header.Set(name, value)
		}
	}
	return built, nil
}

func pathOf(segments ...string) string {
	path := "/v1"
	for _, segment := range segments {
		path += "/" + url.PathEscape(segment)
	}
	return path
}

func merge(queries []url.Values) url.Values {
	all := url.Values{}
	for _, query := range queries {
		maps.Copy(all, query)
	}
	return all
}

// amountText has no trailing zeros, so equal amounts make the same request.
func amountText(amount *decimal.Decimal) string {
	if amount == nil {
		return ""
	}
	text := amount.StringFixed(max(1, -amount.Exponent()))
	return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
}
