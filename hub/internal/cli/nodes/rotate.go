package nodes

import (
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/install"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// RotateCommand builds `payhub rotate`.
func RotateCommand(a *kit.App) *cobra.Command {
	certificates := rotationCommand(a, "certificates", "issue new certificates for all nodes and users",
		func(f *install.Folder) (install.Rotation, error) { return f.RotateCertificates(time.Now()) })
	audit := rotationCommand(a, "audit-key", "replace the key that signs the audit stream and the archive", (*install.Folder).RotateAuditKey)
	var step string
	gossip := rotationCommand(a, "gossip-key", "take one of the three steps that replace the gossip key",
		func(f *install.Folder) (install.Rotation, error) { return f.RotateGossipKey(step) })
	gossip.Flags().StringVar(&step, "step", "", "add a new key, use it, or drop the old one: add, use or drop")
	gossip.Example += " --step add"
	return kit.Group("rotate", "replace the certificates and keys of an installation from payhub init", certificates.Example,
		certificates, audit, gossip)
}

func rotationCommand(a *kit.App, name, short string, rotate func(*install.Folder) (install.Rotation, error)) *cobra.Command {
	var distribute bool
	what := "rotate " + name
	c := &cobra.Command{
		Use: name + " DIR", Short: short, Args: kit.Arguments(1, 1, "the folder of payhub init"),
		Example: "  payhub " + what + " hub --distribute",
		RunE: func(c *cobra.Command, args []string) error {
			dir, err := filepath.Abs(args[0])
			if err != nil {
				return kit.Failed(what, err.Error(), "")
			}
			folder, err := install.Open(dir)
			if err != nil {
				return kit.Usage(what, err.Error(), "name the folder of payhub init")
			}
			done, err := rotate(folder)
			if err != nil {
				return kit.Failed(what, err.Error(), "see docs/guides/operate/security.md")
			}
			if done.Script != "" && distribute {
				script := exec.CommandContext(c.Context(), done.Script)
				script.Env, script.Stdout, script.Stderr = a.Environ, a.Err, a.Err
				if err := script.Run(); err != nil {
					return kit.Failed(what, "the new files have not reached all nodes: "+err.Error(), "fix the cause, and run "+done.Script)
				}
			}
			return a.Print(done, func(w io.Writer) {
				for _, file := range done.Files {
					fmt.Fprintln(w, "wrote", file)
				}
				if done.Script != "" && !distribute {
					fmt.Fprintln(w, "The nodes do not have these files yet. Run", done.Script)
				}
				fmt.Fprintln(w, done.Next)
			})
		},
	}
	c.Flags().BoolVar(&distribute, "distribute", false, "also send the files to the nodes: with ssh for systemd, and with kubectl for helm")
	return c
}
