package directory

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/payhub/payhub/internal/platform/oauth"
	"github.com/payhub/payhub/internal/wire"
)

// With these, a file of 10,000 beneficiaries takes five rounds of requests.
const (
	namesPerRequest = 500
	requestsAtOnce  = 4
	defaultTimeout  = 5 * time.Second
)

// Adapter is the client of a tenant's HTTP adapter. It is safe for concurrent use.
type Adapter struct {
	url     string
	client  *http.Client
	tokens  *oauth.Source
	timeout time.Duration
}

// NewAdapter returns a client. tokens is nil without OAuth, and a timeout of zero is the default.
func NewAdapter(address string, client *http.Client, tokens *oauth.Source, timeout time.Duration) *Adapter {
	return &Adapter{
		url: strings.TrimSuffix(address, "/") + "/resolutions", client: client, tokens: tokens, timeout: cmp.Or(timeout, defaultTimeout),
	}
}

// UnavailableError means that the adapter has given no valid response. Its text is for callers, and Cause is for the log.
type UnavailableError struct{ Cause error }

// Error implements error.
func (*UnavailableError) Error() string { return "the tenant's directory gave no valid response" }

type request struct {
	Scope
	Beneficiaries []Name `json:"beneficiaries"`
}

type response struct {
	Beneficiaries []struct {
		Name
		Payee   *Payee `json:"payee"`
		Unknown bool   `json:"unknown"`
	} `json:"beneficiaries"`
}

// Resolve returns the payees of the names that the adapter knows. The names must be distinct. Any error is an [*UnavailableError].
func (a *Adapter) Resolve(ctx context.Context, scope Scope, names []Name) (map[Name]Payee, error) {
	var mu sync.Mutex
	all := make(map[Name]Payee, len(names))
	requests, ctx := errgroup.WithContext(ctx)
	requests.SetLimit(requestsAtOnce)
	for part := range slices.Chunk(names, namesPerRequest) {
		requests.Go(func() error {
			found, err := a.post(ctx, request{scope, part})
			mu.Lock()
			defer mu.Unlock()
			maps.Copy(all, found)
			return err
		})
	}
	if err := requests.Wait(); err != nil {
		return nil, &UnavailableError{Cause: err}
	}
	return all, nil
}

func (a *Adapter) post(ctx context.Context, r request) (map[Name]Payee, error) {
	ctx, cancel := context.WithTimeout(ctx, a.timeout)
	defer cancel()
	header, accessToken := http.Header{}, ""
	if a.tokens != nil {
		token, err := a.tokens.Token(ctx)
		if err != nil {
			return nil, fmt.Errorf("get an OAuth2 token: %w", err)
		}
		accessToken = token.AccessToken
		header.Set("Authorization", token.Type()+" "+accessToken)
	}
	reply, err := wire.Call(ctx, a.client, wire.Request{Method: http.MethodPost, URL: a.url, Header: header, Body: r})
	if err != nil {
		return nil, err
	}
	if reply.Status == http.StatusUnauthorized && a.tokens != nil {
		a.tokens.Invalidate(accessToken)
	}
	if reply.Status != http.StatusOK {
		return nil, fmt.Errorf("POST /resolutions returned %d", reply.Status)
	}
	return readResponse(reply.Body, r.Beneficiaries)
}

// readResponse requires one entry for each name. It rejects unknown fields, because a misspelt bankCode would pay at another bank.
// Its errors name no beneficiary, because they are logged.
func readResponse(body []byte, names []Name) (map[Name]Payee, error) {
	var r response
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&r); err != nil {
		return nil, fmt.Errorf("the response cannot be read: %w", err)
	}
	open := map[Name]bool{}
	for _, name := range names {
		open[name] = true
	}
	found := map[Name]Payee{}
	for i, entry := range r.Beneficiaries {
		switch {
		case !open[entry.Name]:
			return nil, fmt.Errorf("entry %d of the response was not requested, or is there twice", i)
		case entry.Unknown == (entry.Payee != nil):
			return nil, fmt.Errorf("entry %d of the response needs either payee or unknown", i)
		case entry.Unknown:
		case entry.Payee.Type == "", entry.Payee.ID == "", entry.Payee.Institution == "":
			return nil, fmt.Errorf("the payee in entry %d of the response needs type, id and institution", i)
		default:
			found[entry.Name] = *entry.Payee
		}
		delete(open, entry.Name)
	}
	if len(open) > 0 {
		return nil, errors.New("the response lacks beneficiaries of the request")
	}
	return found, nil
}
