package nodes

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"

	"github.com/spf13/cobra"
	"golang.org/x/oauth2"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// LoginCommand builds `payhub login`.
func LoginCommand(a *kit.App) *cobra.Command {
	return &cobra.Command{
		Use: "login", Short: "log in at the identity provider, for the commands that follow", Args: kit.NoArguments,
		Long: "Logs in by the OAuth device flow, and saves the tokens for the host of --http-address in ~/.config/payhub. " +
			"PAYHUB_TOKEN and ZEEBE_CLIENT_ID take precedence over a login.",
		Example: "  payhub login --http-address https://payhub.example:8080",
		RunE: func(c *cobra.Command, _ []string) error {
			file := a.LoginFile(a.HTTPAddress)
			if file == "" {
				return kit.Failed("login", "there is no folder for the tokens", "set HOME or XDG_CONFIG_HOME")
			}
			if err := logout(a); err != nil {
				return err
			}
			var login kit.SavedLogin
			if err := a.CallHTTP(c.Context(), "login", kit.HTTPCall{Method: http.MethodGet, Path: "/auth/config"}, &login.DeviceConfig); err != nil {
				return err
			}
			verifier := oauth2.GenerateVerifier()
			audience := oauth2.SetAuthURLParam("audience", login.Audience)
			device, err := login.OAuth().DeviceAuth(c.Context(), oauth2.S256ChallengeOption(verifier), audience)
			if err != nil {
				return kit.Failed("login", err.Error(), "allow the device flow for the client "+login.ClientID)
			}
			fmt.Fprintf(a.Err, "Open %s and confirm the code %s\n", cmp.Or(device.VerificationURIComplete, device.VerificationURI), device.UserCode)
			if login.Token, err = login.OAuth().DeviceAccessToken(c.Context(), device, oauth2.VerifierOption(verifier)); err == nil {
				err = kit.SaveLogin(file, login)
			}
			if err != nil {
				return kit.Failed("login", err.Error(), "")
			}
			var me struct {
				Username string   `json:"username"`
				Roles    []string `json:"roles"`
			}
			if err := a.CallHTTP(c.Context(), "login", kit.HTTPCall{Method: http.MethodGet, Path: "/v2/authentication/me"}, &me); err != nil {
				return err
			}
			return a.Print(me, func(w io.Writer) { fmt.Fprintf(w, "logged in as %s with the roles %v\n", me.Username, me.Roles) })
		},
	}
}

// LogoutCommand builds `payhub logout`.
func LogoutCommand(a *kit.App) *cobra.Command {
	return &cobra.Command{
		Use: "logout", Short: "delete the tokens that payhub login saved", Args: kit.NoArguments,
		Example: "  payhub logout --http-address https://payhub.example:8080",
		RunE:    func(*cobra.Command, []string) error { return logout(a) },
	}
}

func logout(a *kit.App) error {
	if err := os.Remove(a.LoginFile(a.HTTPAddress)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return kit.Failed("logout", err.Error(), "")
	}
	return nil
}
