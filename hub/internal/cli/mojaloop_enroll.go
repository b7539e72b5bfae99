package cli

import (
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/server/mcm"
)

func mojaloopCommand(a *app) *cobra.Command {
	return group("mojaloop", "join a Mojaloop scheme", enrollExample, mojaloopEnrollCommand(a))
}

const enrollExample = "  payhub mojaloop enroll https://mcm.example/api --fsp-id greenbank --folder /etc/payhub/mojaloop \\\n" +
	"    --endpoint https://greenbank.example:4000/fspiop/greenbank"

func mojaloopEnrollCommand(a *app) *cobra.Command {
	const what, help = "mojaloop enroll", "see payhub mojaloop enroll --help"
	var e mcm.Enrolment
	var endpoint string
	c := &cobra.Command{
		Use: "enroll URL", Short: "exchange certificates and keys with a scheme's Connection Manager",
		Args: arguments(1, 1, "the URL of the Connection Manager's API"), Example: enrollExample,
		Long: "Creates a CA, TLS keys and a JWS key in a folder, and registers their public parts and the endpoints. Run it again until no\n" +
			"step waits for the scheme's operator, and then daily to renew certificates. MCM_CLIENT_SECRET holds the OAuth secret.",
		RunE: func(c *cobra.Command, args []string) (err error) {
			e.Endpoint, err = url.Parse(endpoint)
			if err != nil || e.Endpoint.Host == "" || e.FSPID == "" || e.Folder == "" {
				return usage(what, "--fsp-id, --folder and a URL in --endpoint are required", help)
			}
			e.URL, e.Client, e.Now = args[0], &http.Client{Timeout: time.Minute}, time.Now()
			e.OAuth.ClientSecret = a.env("MCM_CLIENT_SECRET")
			e.NewKey = func(bits int) (crypto.Signer, error) { return rsa.GenerateKey(rand.Reader, bits) }
			steps, err := mcm.Enroll(c.Context(), e)
			if err != nil {
				return failed(what, err.Error(), "")
			}
			return a.print(map[string]any{"steps": steps}, func(w io.Writer) { printEnrolment(w, steps) })
		},
	}
	flags := c.Flags()
	flags.StringVar(&e.FSPID, "fsp-id", "", "the DFSP's name in the scheme")
	flags.StringVar(&e.Folder, "folder", "", "folder for the keys and certificates")
	flags.StringVar(&endpoint, "endpoint", "", "URL at which the switch reaches the DFSP")
	flags.StringSliceVar(&e.Egress, "egress", nil, "IP addresses or CIDR blocks from which the DFSP calls the switch")
	flags.StringVar(&e.OAuth.TokenURL, "token-url", "", "OAuth token endpoint; empty sends no token")
	flags.StringVar(&e.OAuth.ClientID, "client-id", "", "OAuth client ID")
	flags.BoolVar(&e.Replace, "replace", false, "overwrite another CA or JWS key that the Connection Manager has for the DFSP")
	return c
}

func printEnrolment(w io.Writer, steps []mcm.Step) {
	var rows [][]string
	for _, step := range steps {
		state, expires := "done", ""
		if step.Waiting {
			state = "waiting for the scheme's operator"
		}
		if !step.Expires.IsZero() {
			expires = step.Expires.Format(time.DateOnly)
		}
		rows = append(rows, []string{step.Name, state, expires})
	}
	table(w, []string{"STEP", "STATE", "EXPIRES"}, rows)
}
