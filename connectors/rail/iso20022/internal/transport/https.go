package transport

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/internal/scalar"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/internal/platform/oauth"
	"github.com/payhub/payhub/internal/wire"
)

const (
	idPlaceholder = "{id}"
	// maxListBytes is large because a list may include the content of its files. It is read as a stream.
	maxListBytes = 1 << 30
)

// HTTPS is a Transport.
type HTTPS struct {
	Client *http.Client
	// URL is the base of the three paths. FetchPath has the placeholder {id}.
	URL, UploadPath, ListPath, FetchPath string
	// At most one of User, Token and Tokens is set.
	User, Password, Token string
	Tokens                *oauth.Source
}

// Validate returns an error that names the first invalid setting.
func (h *HTTPS) Validate() error {
	base, err := url.Parse(h.URL)
	if err != nil || base.Host == "" {
		return errors.New("url must be an address such as https://files.bank.example")
	}
	if base.Scheme != "https" && (base.Scheme != "http" || !net.ParseIP(base.Hostname()).IsLoopback()) {
		return errors.New("url must begin with https://, unless its host is a loopback address")
	}
	for _, p := range []string{h.UploadPath, h.ListPath, h.FetchPath} {
		if !strings.HasPrefix(p, "/") {
			return errors.New("uploadPath, listPath and fetchPath are required, and begin with /")
		}
	}
	if !strings.Contains(h.FetchPath, idPlaceholder) {
		return errors.New("fetchPath must contain " + idPlaceholder)
	}
	if h.User != "" && h.Token != "" || h.Tokens != nil && h.User+h.Token != "" {
		return errors.New("set only one of user, token and oauth")
	}
	return nil
}

// Close implements io.Closer. The client belongs to the caller.
func (h *HTTPS) Close() error { return nil }

// Upload posts the file. HTTP's status never rejects a payout: only a pain.002 does.
func (h *HTTPS) Upload(ctx context.Context, file rail.File) (result rail.Result, body []byte) {
	err := h.call(ctx, h.UploadPath, &file, func(response *http.Response) error {
		body, _ = readFile(response.Body) // The status is what counts, and a partial body is unreadable.
		status := response.StatusCode
		// After 409 and 422 the bank has judged the file, and its status report follows.
		if status/100 == 2 || status == http.StatusConflict || status == http.StatusUnprocessableEntity {
			result.State = rail.Pending
			return nil
		}
		result.Scope, result.Busy = rail.ScopeOfStatus(status), status == http.StatusTooManyRequests
		return fmt.Errorf("the bank returned HTTP %d", status)
	})
	if err == nil {
		return result, body
	}
	result.Reason = "the upload failed: " + err.Error()
	switch {
	case !wire.IsNotSent(err):
	case errors.Is(err, limit.ErrRate), errors.Is(err, limit.ErrBulkhead):
		result.State, result.Busy = rail.NotSent, true
	default:
		result.State, result.Scope = rail.NotSent, rail.ScopePlace
	}
	return result, body
}

// List reads a JSON array whose elements are ids, or objects with an id.
func (h *HTTPS) List(ctx context.Context) (ids []string, _ error) {
	err := h.get(ctx, h.ListPath, func(body io.Reader) error {
		malformed := errors.New("the response is not a JSON array of ids, or of objects with an id")
		decoder := json.NewDecoder(io.LimitReader(body, maxListBytes))
		if start, _ := decoder.Token(); start != json.Delim('[') {
			return malformed
		}
		for decoder.More() {
			var element listedFile
			if decoder.Decode(&element) != nil || element.ID == "" {
				return malformed
			}
			ids = append(ids, string(element.ID))
		}
		if end, _ := decoder.Token(); end != json.Delim(']') {
			return malformed
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("list the bank's files: %w", err)
	}
	return ids, nil
}

type listedFile struct{ ID scalar.Text }

// UnmarshalJSON implements json.Unmarshaler.
func (f *listedFile) UnmarshalJSON(text []byte) error {
	type object listedFile
	if bytes.HasPrefix(text, []byte("{")) {
		return json.Unmarshal(text, (*object)(f))
	}
	return json.Unmarshal(text, &f.ID)
}

// Fetch gets the file with an id.
func (h *HTTPS) Fetch(ctx context.Context, id string) (rail.File, error) {
	file := rail.File{Name: id, MediaType: "application/xml"}
	escaped := strings.ReplaceAll(url.QueryEscape(id), "+", "%20") // This suits both a path and a query.
	err := h.get(ctx, strings.ReplaceAll(h.FetchPath, idPlaceholder, escaped), func(body io.Reader) (err error) {
		file.Content, err = readFile(body)
		return err
	})
	if err != nil {
		return rail.File{}, fmt.Errorf("fetch %.100q: %w", id, err)
	}
	return file, nil
}

func (h *HTTPS) get(ctx context.Context, path string, read func(io.Reader) error) error {
	return h.call(ctx, path, nil, func(response *http.Response) error {
		if response.StatusCode != http.StatusOK {
			return fmt.Errorf("the bank returned HTTP %d", response.StatusCode)
		}
		return read(response.Body)
	})
}

// call sends a POST with a file, and otherwise a GET.
func (h *HTTPS) call(ctx context.Context, path string, file *rail.File, read func(*http.Response) error) error {
	ctx, cancel := context.WithTimeout(limit.Patient(ctx), callTimeout)
	defer cancel()
	method, body := http.MethodGet, io.Reader(nil)
	if file != nil {
		method, body = http.MethodPost, bytes.NewReader(file.Content)
	}
	request, err := http.NewRequestWithContext(ctx, method, strings.TrimSuffix(h.URL, "/")+path, body)
	if err != nil {
		return wire.NotSent{Cause: errors.New("url and the path do not form an address")}
	}
	if file != nil {
		request.Header.Set("Content-Type", file.MediaType)
		request.Header.Set("Content-Disposition", fmt.Sprintf("attachment; filename=%q", file.Name))
	}
	token, err := h.authorize(request)
	if err != nil {
		return wire.NotSent{Cause: err}
	}
	response, err := wire.Do(h.Client, request)
	notSent := wire.IsNotSent(err)
	if failure := (*url.Error)(nil); errors.As(err, &failure) {
		err = failure.Err
	}
	if notSent {
		return wire.NotSent{Cause: withoutAddress(err)}
	}
	if err != nil {
		return withoutAddress(err)
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusUnauthorized && h.Tokens != nil {
		h.Tokens.Invalidate(token)
	}
	return withoutAddress(read(response))
}

func (h *HTTPS) authorize(request *http.Request) (token string, _ error) {
	token = h.Token
	if h.Tokens != nil {
		granted, err := h.Tokens.Token(request.Context())
		if err != nil {
			return "", errors.New("no OAuth token could be obtained")
		}
		token = granted.AccessToken
	}
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	if h.User != "" {
		request.SetBasicAuth(h.User, h.Password)
	}
	return token, nil
}
