package kit

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"

	"golang.org/x/oauth2"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/platform/atomicfile"
)

// SavedLogin is the result of payhub login.
type SavedLogin struct {
	guard.DeviceConfig
	Token *oauth2.Token `json:"token"`
}

// OAuth returns the OAuth client configuration of the login.
func (l SavedLogin) OAuth() *oauth2.Config {
	return &oauth2.Config{
		ClientID: l.ClientID, Scopes: l.Scopes,
		Endpoint: oauth2.Endpoint{DeviceAuthURL: l.DeviceURL, TokenURL: l.TokenURL, AuthStyle: oauth2.AuthStyleInParams},
	}
}

// LoginFile returns the file of the login for a host, or "" without a home folder. A token is sent only to the host that it is for.
func (a *App) LoginFile(address string) string {
	folder := a.Env("XDG_CONFIG_HOME")
	if folder == "" && a.Env("HOME") != "" {
		folder = filepath.Join(a.Env("HOME"), ".config")
	}
	if folder == "" {
		return ""
	}
	host := hostOf(BareAddress(address))
	if isLoopbackHost(host) {
		host = "localhost"
	}
	return filepath.Join(folder, "payhub", "login-"+filepath.Base(host)+".json")
}

func isLoopbackHost(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

// SaveLogin writes a login to its file atomically.
func SaveLogin(file string, login SavedLogin) error {
	content, err := json.Marshal(login)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(file), 0o700)
	}
	if err != nil {
		return err
	}
	return atomicfile.Write(file, content)
}

// authorization returns the Authorization header for an address: from the environment, else from a login, else "".
func (a *App) authorization(ctx context.Context, address string, secure bool) (header string, err error) {
	if a.tokens == nil {
		if a.tokens, err = sdk.TokensFromEnvironment(func(name string) string { return a.Env(name) }); err != nil {
			return "", Usage("credentials", err.Error(), "")
		}
	}
	var token *oauth2.Token
	if a.tokens != nil {
		token, err = a.tokens.Token()
	} else {
		token, err = a.loginToken(ctx, address)
	}
	switch {
	case err != nil:
		return "", Failed("credentials", "no token: "+err.Error(), "check ZEEBE_CLIENT_ID and its secret, or run payhub login or payhub logout")
	case token == nil:
		return "", nil
	case !secure && !isLoopbackHost(hostOf(BareAddress(address))):
		return "", Usage("credentials", "a token is not sent to "+address+" without TLS", "write https:// before the address, or name --ca")
	}
	return "Bearer " + token.AccessToken, nil
}

// loginToken returns the token of a saved login, renewed if need be; nil without a login.
func (a *App) loginToken(ctx context.Context, address string) (*oauth2.Token, error) {
	file := a.LoginFile(address)
	content, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var login SavedLogin
	if err = cmp.Or(err, json.Unmarshal(content, &login)); err != nil || login.Token.Valid() {
		return login.Token, err
	}
	if login.Token, err = login.OAuth().TokenSource(ctx, login.Token).Token(); err != nil {
		return nil, err
	}
	return login.Token, SaveLogin(file, login)
}

// authorizing adds the command's credential to each request.
type authorizing struct {
	app  *App
	next http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (t authorizing) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Response != nil && r.Response.Request.URL.Host != r.URL.Host {
		return nil, errors.New("a redirect to another host is not followed")
	}
	header, err := t.app.authorization(r.Context(), r.URL.Host, r.URL.Scheme == "https")
	if err != nil {
		return nil, err
	}
	if header != "" {
		r = r.Clone(r.Context())
		r.Header.Set("Authorization", header)
	}
	return t.next.RoundTrip(r)
}

// callCredential adds the command's credential to each gRPC call.
type callCredential struct{ app *App }

// GetRequestMetadata implements credentials.PerRPCCredentials.
func (c callCredential) GetRequestMetadata(ctx context.Context, _ ...string) (map[string]string, error) {
	header, err := c.app.authorization(ctx, c.app.Address, true)
	if header == "" {
		return nil, err
	}
	return map[string]string{"authorization": header}, nil
}

// RequireTransportSecurity implements credentials.PerRPCCredentials. WithGateway uses TLS beyond loopback.
func (callCredential) RequireTransportSecurity() bool { return false }
