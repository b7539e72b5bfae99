package nodes

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/install"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/records/apikeys"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/guard"
)

const keyLifetime = 90 * 24 * time.Hour

// keyFile is the file of gateway.security.apiKeys.
type keyFile struct {
	app  *kit.App
	path string
	// owner is that of a new key.
	owner string
}

// APIKeyCommand builds `payhub apikey`.
func APIKeyCommand(a *kit.App) *cobra.Command {
	f := &keyFile{app: a}
	c := kit.Group("apikey", "create, list, rotate and revoke API keys, at the hub or in the file that nodes reload",
		"  payhub apikey create shop --tenant greenbank --reason 'a new shop'\n  payhub apikey create deploy --role deployer --file keys.json",
		f.createCommand(), f.listCommand(), f.rotateCommand(), f.revokeCommand(), keyLeftoversCommand(a), keyStopCommand(a))
	c.PersistentFlags().StringVar(&f.path, "file", a.Env("PAYHUB_GATEWAY_SECURITY_API_KEYS"),
		"the file of gateway.security.apiKeys (PAYHUB_GATEWAY_SECURITY_API_KEYS); without it, the hub keeps the key")
	return c
}

func (f *keyFile) read() ([]guard.Key, error) {
	content, err := os.ReadFile(f.path)
	if errors.Is(err, fs.ErrNotExist) {
		return []guard.Key{}, nil
	}
	var keys []guard.Key
	if err == nil {
		keys, err = guard.ParseKeys(content)
	}
	if err != nil {
		return nil, kit.Failed("apikey", f.path+": "+kit.Innermost(err).Error(), "")
	}
	return keys, nil
}

// change rewrites the file. It locks the folder, so that a concurrent command cannot undo a revocation.
func (f *keyFile) change(edit func([]guard.Key) ([]guard.Key, error)) error {
	folder, err := os.Open(filepath.Dir(f.path))
	if err != nil {
		return kit.Failed("apikey", err.Error(), "")
	}
	defer folder.Close()
	if err := syscall.Flock(int(folder.Fd()), syscall.LOCK_EX); err != nil {
		return kit.Failed("apikey", "the folder cannot be locked: "+err.Error(), "")
	}
	keys, err := f.read()
	if err == nil {
		keys, err = edit(keys)
	}
	if err != nil {
		return err
	}
	content, err := json.MarshalIndent(keys, "", "  ")
	if err == nil {
		err = install.Replace(f.path, append(content, '\n'))
	}
	if err != nil {
		return kit.Failed("apikey", err.Error(), "")
	}
	return nil
}

// issue adds a key after prepare has seen the others, and prints it.
func (f *keyFile) issue(name string, lifetime time.Duration, prepare func([]guard.Key) (auth.Assignment, error)) error {
	if lifetime <= 0 {
		return kit.Usage("apikey", "--expires must be more than 0", "")
	}
	var secret string
	var entry guard.Key
	err := f.change(func(keys []guard.Key) ([]guard.Key, error) {
		assignment, err := prepare(keys)
		if err != nil {
			return nil, err
		}
		if secret, entry, err = guard.NewKey(name, assignment, time.Now().Add(lifetime)); err != nil {
			return nil, kit.Usage("apikey", err.Error(), "")
		}
		entry.Owner = f.owner
		return append(keys, entry), nil
	})
	if err != nil {
		return err
	}
	if entry.Owner == "" && (entry.Role == auth.Deployer || entry.Role == auth.Administrator) {
		fmt.Fprintln(f.app.Err, "The key has no --owner, so the user who holds it can approve what it requests.")
	}
	return printKey(f.app, secret, entry)
}

func printKey(a *kit.App, secret string, entry guard.Key) error {
	return a.Print(map[string]any{"id": entry.ID, "key": secret, "expires": entry.Expires}, func(w io.Writer) {
		fmt.Fprintf(a.Err, "The key is shown only now. It expires at %s.\n", entry.Expires.Format(time.RFC3339))
		fmt.Fprintln(w, secret)
	})
}

func keyState(k guard.Key) string { return apikeys.StateOf(k, time.Now()) }

func (f *keyFile) createCommand() *cobra.Command {
	var assignment auth.Assignment
	var lifetime time.Duration
	c := &cobra.Command{
		Use: "create NAME", Short: "create a key and print it", Args: kit.Arguments(1, 1, "the caller's name"),
		Example: "  payhub apikey create shop --tenant greenbank --file keys.json",
		RunE: func(_ *cobra.Command, args []string) error {
			return f.issue(args[0], lifetime, func(keys []guard.Key) (auth.Assignment, error) {
				if slices.ContainsFunc(keys, func(k guard.Key) bool { return k.Name == args[0] && keyState(k) == apikeys.Active }) {
					return assignment, kit.Failed("apikey create", args[0]+" has an active key", "use payhub apikey rotate, or another name")
				}
				return assignment, nil
			})
		},
	}
	c.Flags().StringVar((*string)(&assignment.Role), "role", string(auth.PaymentClient), "role of the key")
	c.Flags().StringSliceVar(&assignment.Tenants, "tenant", nil, "tenants that the key is limited to")
	c.Flags().StringSliceVar(&assignment.Accounts, "account", nil, "accounts that the key is limited to, such as MSISDN/27710101999")
	c.Flags().BoolVar(&assignment.ReadOnly, "read-only", false, "let a payment client's key change nothing")
	c.Flags().StringSliceVar(&assignment.JobTypes, "job-type", nil, "job types that a worker's key is limited to")
	c.Flags().StringSliceVar(&assignment.Messages, "message", nil, "messages that a key with --job-type may publish")
	c.Flags().StringSliceVar(&assignment.Processes, "process", nil, "tenants' flows that a key with --job-type may start")
	c.Flags().DurationVar(&lifetime, "expires", keyLifetime, "lifetime of the key")
	c.Flags().StringVar(&f.owner, "owner", "", "name or subject (sub) of the user who holds the key, and so cannot approve what it requests")
	return f.orAtHub(c, func(k hubKey) error {
		return k.submitNew("issue", lifetime, map[string]any{"accounts": assignment.Accounts, "readOnly": assignment.ReadOnly})
	})
}

func (f *keyFile) rotateCommand() *cobra.Command {
	var lifetime, overlap time.Duration
	var accounts []string
	c := &cobra.Command{
		Use: "rotate NAME", Short: "create a successor with the same role, and let the old keys expire",
		Args:    kit.Arguments(1, 1, "the caller's name"),
		Example: "  payhub apikey rotate shop --overlap 48h --file keys.json",
		RunE: func(_ *cobra.Command, args []string) error {
			return f.issue(args[0], lifetime, func(keys []guard.Key) (newest auth.Assignment, err error) {
				end := time.Now().Add(overlap).UTC().Truncate(time.Second)
				given := f.owner
				for i, k := range keys {
					if k.Name != args[0] {
						continue
					}
					f.owner = cmp.Or(given, k.Owner)
					if newest = k.Assignment; k.Expires.After(end) {
						keys[i].Expires = end
					}
				}
				if len(accounts) > 0 {
					newest.Accounts = accounts
				}
				if newest.Role == "" {
					err = kit.Failed("apikey rotate", args[0]+" has no key", "see payhub apikey list")
				}
				return newest, err
			})
		},
	}
	c.Flags().DurationVar(&lifetime, "expires", keyLifetime, "lifetime of the new key")
	c.Flags().DurationVar(&overlap, "overlap", 24*time.Hour, "how long the old keys stay valid")
	c.Flags().StringSliceVar(&accounts, "account", nil, "accounts of the new key, if they are not those of the old one")
	c.Flags().StringVar(&f.owner, "owner", "", "owner of the new key, if it is not that of the old one")
	c.Flags().String("tenant", "", "the tenant of a key at the hub")
	return f.orAtHub(c, func(k hubKey) error {
		return k.submitNew("rotate", lifetime, map[string]any{"overlapSeconds": int64(overlap.Seconds()), "accounts": accounts})
	})
}

func (f *keyFile) revokeCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "revoke ID|NAME", Short: "revoke a key or all keys of a caller, and show what they leave behind",
		Args:    kit.Arguments(1, 1, "a key's id or a caller's name"),
		Example: "  payhub apikey revoke shop --file keys.json",
		RunE: func(c *cobra.Command, args []string) error {
			var revoked []tenantKey
			err := f.change(func(keys []guard.Key) ([]guard.Key, error) {
				err := kit.Failed("apikey revoke", "no key has this id or name", "see payhub apikey list")
				for i, k := range keys {
					if k.ID != args[0] && k.Name != args[0] {
						continue
					}
					keys[i].Revoked, err = true, nil
					for _, tenant := range k.Tenants {
						if at := (tenantKey{tenant, k.Name}); k.Role == auth.PaymentClient && !slices.Contains(revoked, at) {
							revoked = append(revoked, at)
						}
					}
				}
				return keys, err
			})
			if err == nil {
				afterRevocation(c, f.app, revoked)
			}
			return err
		},
	}
	c.Flags().String("tenant", "", "the tenant of a key at the hub")
	return f.orAtHub(c, hubKey.revoke)
}

func (f *keyFile) listCommand() *cobra.Command {
	c := &cobra.Command{
		Use: "list", Short: "list the keys", Args: kit.NoArguments, Example: "  payhub apikey list --file keys.json",
		RunE: func(c *cobra.Command, _ []string) error {
			if f.path == "" {
				return listHubKeys(c.Context(), f.app, kit.FlagText(c, "tenant"))
			}
			if err := rejectFlags(c, "with --file", "tenant"); err != nil {
				return err
			}
			keys, err := f.read()
			if err != nil {
				return err
			}
			return f.app.Print(keys, func(w io.Writer) {
				var rows [][]string
				for _, k := range keys {
					limits := strings.Join(slices.Concat(k.Tenants, k.Accounts, k.JobTypes, k.Messages, k.Processes), ",")
					if k.ReadOnly {
						limits += ",read-only"
					}
					rows = append(rows, []string{k.ID, k.Name, string(k.Role), limits, k.Expires.Format(time.RFC3339), keyState(k)})
				}
				kit.Table(w, []string{"ID", "NAME", "ROLE", "LIMITED TO", "EXPIRES", "STATE"}, rows)
			})
		},
	}
	c.Flags().String("tenant", "", "only this tenant's keys at the hub")
	return c
}
