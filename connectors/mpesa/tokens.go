package mpesa

import (
	"context"
	"time"

	"golang.org/x/oauth2"
)

// TokenSource caches the access token of an app.
type TokenSource interface {
	// Token returns a token that is believed to be valid.
	Token(ctx context.Context) (*oauth2.Token, error)
	// Invalidate drops a token that Daraja has rejected, unless it has been replaced already.
	Invalidate(accessToken string)
}

// FetchToken requests a new token from Daraja, which ends the app's previous one. A lifetime of zero is unknown.
type FetchToken = func(context.Context) (token *oauth2.Token, lifetime time.Duration, err error)

// ShareTokens returns the one source of all clients with the same credentials, which contain the app's secret.
type ShareTokens func(credentials string, fetch FetchToken) TokenSource
