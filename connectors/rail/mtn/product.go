package mtn

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"golang.org/x/oauth2"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/internal/scalar"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/internal/platform/oauth"
	"github.com/payhub/payhub/internal/platform/providertext"
	"github.com/payhub/payhub/internal/wire"
)

// product is the collection API or the disbursement API. Each has its own credentials and token.
type product struct {
	url, environment string
	credentials      Credentials
	client           *http.Client
	tokens           *oauth.Source
}

func newProduct(name string, s Settings, c Credentials, client *http.Client) (*product, error) {
	if c == (Credentials{}) {
		return nil, nil
	}
	if c.SubscriptionKey == "" || c.APIUser == "" || c.APIKey == "" {
		return nil, fmt.Errorf("%s needs subscriptionKey, apiUser and apiKey", name)
	}
	p := &product{url: strings.TrimSuffix(s.URL, "/") + "/" + name, environment: s.Environment, credentials: c, client: client}
	p.tokens = oauth.NewSource(p.fetchToken, time.Now)
	return p, nil
}

var errCredentials = errors.New("MTN rejected the API user, its key or the subscription key")

// tokenTimeout outlasts the call that asks for the token, because a token can take 20 seconds. The next call then has it.
const tokenTimeout = 30 * time.Second

// fetchToken does not use package oauth2, which would URL-encode the credentials.
func (p *product) fetchToken(ctx context.Context) (*oauth2.Token, time.Duration, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), tokenTimeout)
	defer cancel()
	basic := base64.StdEncoding.EncodeToString([]byte(p.credentials.APIUser + ":" + p.credentials.APIKey))
	reply, err := p.send(ctx, wire.Request{Method: http.MethodPost, URL: "/token/"}, "Basic "+basic)
	if err != nil {
		return nil, 0, err
	}
	if reply.Status == http.StatusUnauthorized {
		return nil, 0, providertext.Wrap(errCredentials, string(problemOf(reply).Message))
	}
	var issued struct {
		Token   string      `json:"access_token"`
		Seconds scalar.Text `json:"expires_in"`
	}
	if json.Unmarshal(reply.Body, &issued) != nil || issued.Token == "" {
		return nil, 0, providertext.Wrap(fmt.Errorf("the token request returned HTTP %d", reply.Status), string(problemOf(reply).Message))
	}
	seconds, _ := strconv.Atoi(string(issued.Seconds)) // 0 is the default lifetime
	return &oauth2.Token{AccessToken: issued.Token}, time.Duration(seconds) * time.Second, nil
}

func (p *product) send(ctx context.Context, request wire.Request, authorization string) (wire.Reply, error) {
	request.URL = p.url + request.URL
	if request.Header == nil {
		request.Header = http.Header{}
	}
	request.Header.Set("Authorization", authorization)
	request.Header.Set("Ocp-Apim-Subscription-Key", p.credentials.SubscriptionKey)
	request.Header.Set("X-Target-Environment", p.environment)
	return wire.Call(limit.Patient(ctx), p.client, request)
}

// call sends a request whose URL is a path, and once more if the token is rejected. failed is set if there is no response to read.
func (p *product) call(ctx context.Context, request wire.Request) (reply wire.Reply, failed *rail.Result) {
	if p == nil {
		return reply, &rail.Result{State: rail.NotSent, Reason: "the rail has no credentials for this product"}
	}
	request.AnyStatus = true // MTN documents no response that proves a rate limit has stopped a request.
	for range 2 {
		token, err := p.tokens.Token(ctx)
		if err != nil {
			return reply, notSent(err)
		}
		reply, err = p.send(ctx, request, "Bearer "+token.AccessToken)
		switch {
		case wire.IsNotSent(err):
			return reply, notSent(err)
		case err != nil:
			return reply, &rail.Result{Reason: "MTN gave no response"}
		case reply.Status != http.StatusUnauthorized:
			return reply, nil
		}
		p.tokens.Invalidate(token.AccessToken)
	}
	return reply, notSent(providertext.Wrap(errCredentials, string(problemOf(reply).Message)))
}

func notSent(cause error) *rail.Result {
	var busy *sdk.Busy
	said := providertext.Of(cause)
	switch {
	case errors.Is(cause, errCredentials):
		return &rail.Result{State: rail.NotSent, Scope: rail.ScopePlace, Reason: providertext.Append(errCredentials.Error(), said)}
	case errors.As(cause, &busy):
		return &rail.Result{State: rail.NotSent, Busy: true, Reason: "MTN's rate limit, or the rail's, is reached"}
	}
	reason := providertext.Append("MTN cannot be reached, or issues no token", said)
	return &rail.Result{State: rail.NotSent, Scope: rail.ScopePlace, Reason: reason}
}
