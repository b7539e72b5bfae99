package nodes

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/records/apikeys"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/guard"
)

// hubKey is a command's key that the hub keeps. Each change of it is an operator action.
type hubKey struct {
	tenantKey
	app     *kit.App
	command *cobra.Command
	action  kit.ActionFlags
}

// orAtHub makes a command for the key file change the key at the hub if no file is named.
func (f *keyFile) orAtHub(c *cobra.Command, change func(hubKey) error) *cobra.Command {
	var action kit.ActionFlags
	action.AddTo(c)
	inFile := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		tenants, err := c.Flags().GetStringSlice("tenant")
		hubFlags := []string{"reason", "by", "id", "dry-run", "watch"}
		if err != nil { // Only a new key in a file has a list of tenants.
			tenants, hubFlags = strings.Fields(kit.FlagText(c, "tenant")), append(hubFlags, "tenant")
		}
		if f.path != "" {
			if err := rejectFlags(c, "with --file", hubFlags...); err != nil {
				return err
			}
			return inFile(c, args)
		}
		if err := rejectFlags(c, "without --file", "role", "job-type", "message", "process", "owner"); err != nil {
			return err
		}
		if len(tenants) != 1 {
			return kit.Usage("apikey "+c.Name(), "a key at the hub needs one --tenant", "name it, or name the key file with --file")
		}
		return change(hubKey{tenantKey{tenants[0], args[0]}, f.app, c, action})
	}
	return c
}

func rejectFlags(c *cobra.Command, when string, names ...string) error {
	for _, name := range names {
		if c.Flags().Changed(name) {
			return kit.Usage("apikey "+c.Name(), fmt.Sprintf("--%s has no effect %s", name, when), "leave it out")
		}
	}
	return nil
}

// submitNew makes a secret, and sends the hub only its hash. The standard output has only the key, as it has for a file.
func (k hubKey) submitNew(verb string, lifetime time.Duration, body map[string]any) error {
	const day = 24 * time.Hour
	what := "apikey " + k.command.Name()
	if lifetime <= 0 || lifetime%day != 0 {
		return kit.Usage(what, "--expires must be whole days for a key at the hub", "give for example 720h")
	}
	assignment := auth.Assignment{Role: auth.PaymentClient, Tenants: []string{k.tenant}}
	secret, key, err := guard.NewKey(k.name, assignment, time.Now().Add(lifetime))
	if err != nil {
		return kit.Usage(what, err.Error(), "")
	}
	body["id"], body["sha256"], body["days"] = key.ID, key.Hash, int(lifetime/day)
	reporter := *k.app
	if !k.action.DryRun {
		reporter.Out = k.app.Err
	}
	submit := func() error { return reporter.Perform(k.command.Context(), what, k.path(verb), k.action, body) }
	switch {
	case k.action.DryRun:
		return submit()
	case k.action.Watch: // The wait for an approver may be interrupted, and the key must not be lost then.
		if err := printKey(k.app, secret, key); err != nil {
			return err
		}
		return submit()
	}
	if err := submit(); err != nil {
		return err
	}
	return printKey(k.app, secret, key)
}

func (k hubKey) revoke() error {
	err := k.app.Perform(k.command.Context(), "apikey revoke", k.path("revoke"), k.action, nil)
	if err == nil && !k.action.DryRun {
		k.app.Warn("the client's batches and scheduled payments may continue: see payhub apikey leftovers NAME --tenant " + k.tenant)
	}
	return err
}

func listHubKeys(ctx context.Context, a *kit.App, tenant string) error {
	var list struct {
		Items []apikeys.Listed `json:"items"`
	}
	call := kit.HTTPCall{Method: http.MethodGet, Path: "/api/v1/api-keys?tenant=" + url.QueryEscape(tenant)}
	if err := a.CallHTTP(ctx, "apikey list", call, &list); err != nil {
		return err
	}
	return a.Print(list, func(w io.Writer) {
		var rows [][]string
		for _, k := range list.Items {
			limits, keptIn := append([]string{k.Tenant}, k.Accounts...), "hub"
			if k.ReadOnly {
				limits = append(limits, "read-only")
			}
			if k.Action == "" {
				keptIn = "file"
			}
			rows = append(rows, []string{k.ID, k.Client, strings.Join(limits, ","), k.Expires.Format(time.RFC3339), k.State, keptIn})
		}
		kit.Table(w, []string{"ID", "NAME", "LIMITED TO", "EXPIRES", "STATE", "KEPT IN"}, rows)
	})
}
