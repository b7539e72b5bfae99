package nodes

import (
	"context"
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/connect/mcm"
)

// MojaloopCommand builds `payhub mojaloop`.
func MojaloopCommand(a *kit.App) *cobra.Command {
	return kit.Group("mojaloop", "join a Mojaloop scheme", enrollExample, mojaloopEnrollCommand(a))
}

const enrollExample = "  payhub mojaloop enroll https://mcm.example/api --fsp-id greenbank --folder /etc/payhub/mojaloop \\\n" +
	"    --endpoint https://greenbank.example --egress 192.0.2.1/32"

func mojaloopEnrollCommand(a *kit.App) *cobra.Command {
	const what, help = "mojaloop enroll", "see payhub mojaloop enroll --help"
	var e mcm.Enrolment
	var endpoint string
	var every time.Duration
	c := &cobra.Command{
		Use: "enroll URL", Short: "exchange certificates and keys with a scheme's Connection Manager",
		Args: kit.Arguments(1, 1, "the URL of the Connection Manager's API"), Example: enrollExample,
		Long: "Creates a CA, TLS keys and a JWS key in a folder, and registers their public parts and the endpoints. Run it again until no\n" +
			"step waits for the scheme's operator, or keep it running with --every, which also renews certificates.\n" +
			"MCM_CLIENT_SECRET holds the OAuth secret.",
		RunE: func(c *cobra.Command, args []string) (err error) {
			e.Endpoint, err = url.Parse(endpoint)
			if err != nil || e.Endpoint.Host == "" || e.FSPID == "" || e.Folder == "" {
				return kit.Usage(what, "--fsp-id, --folder and a URL in --endpoint are required", help)
			}
			e.URL, e.Client, e.Now = args[0], &http.Client{Timeout: time.Minute}, time.Now()
			e.OAuth.ClientSecret = a.Env("MCM_CLIENT_SECRET")
			e.NewKey = func(bits int) (crypto.Signer, error) { return rsa.GenerateKey(rand.Reader, bits) }
			if every > 0 {
				return keepEnrolled(c.Context(), a, e, every, c.ErrOrStderr())
			}
			steps, err := mcm.Enroll(c.Context(), e)
			if err != nil {
				return kit.Failed(what, err.Error(), "")
			}
			return printEnrolment(a, steps)
		},
	}
	flags := c.Flags()
	flags.StringVar(&e.FSPID, "fsp-id", "", "the DFSP's name in the scheme")
	flags.StringVar(&e.Folder, "folder", "", "folder for the keys and certificates")
	flags.StringVar(&endpoint, "endpoint", "", "URL at which the switch reaches the DFSP")
	flags.StringSliceVar(&e.Egress, "egress", nil, "IP addresses or CIDR blocks from which the DFSP calls the switch")
	flags.StringVar(&e.OAuth.TokenURL, "token-url", "", "OAuth token endpoint; empty sends no token")
	flags.StringVar(&e.OAuth.ClientID, "client-id", "", "OAuth client ID")
	flags.DurationVar(&every, "every", 0, "keep running, and repeat the enrolment at this interval, e.g. 1m")
	flags.BoolVar(&e.Replace, "replace", false, "overwrite another CA or JWS key that the Connection Manager has for the DFSP")
	return c
}

// keepEnrolled repeats an enrolment until ctx ends. It prints each failure, and the steps when they change.
func keepEnrolled(ctx context.Context, a *kit.App, e mcm.Enrolment, every time.Duration, failures io.Writer) error {
	var printed []mcm.Step
	for {
		e.Now = time.Now()
		steps, err := mcm.Enroll(ctx, e)
		switch {
		case ctx.Err() != nil:
			return nil
		case err != nil:
			fmt.Fprintf(failures, "%s the enrolment failed, and will be repeated: %v\n", e.Now.UTC().Format(time.RFC3339), err)
			printed = nil
		case !slices.Equal(steps, printed):
			if err := printEnrolment(a, steps); err != nil {
				return err
			}
			printed, e.Replace = steps, false // it must not undo a later enrolment from another folder
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(every):
		}
	}
}

func printEnrolment(a *kit.App, steps []mcm.Step) error {
	var rows [][]string
	for _, step := range steps {
		state, expires := "done", ""
		if step.Warning != "" {
			state = "warning: " + step.Warning
		}
		if step.Waiting {
			state = "waiting for the scheme's operator"
		}
		if !step.Expires.IsZero() {
			expires = step.Expires.Format(time.DateOnly)
		}
		rows = append(rows, []string{step.Name, state, expires})
	}
	return a.Print(map[string]any{"steps": steps}, func(w io.Writer) { kit.Table(w, []string{"STEP", "STATE", "EXPIRES"}, rows) })
}
