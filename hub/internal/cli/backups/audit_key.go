package backups

import (
	"crypto/ed25519"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/durability/auditkey"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/payhub/payhub/internal/platform/signingkey"
	"github.com/spf13/cobra"
)

// auditPublicKeys returns the public half of a node's key, and of all earlier ones.
func auditPublicKeys(data, file string) ([]ed25519.PublicKey, error) {
	key, err := signingkey.Read(file)
	if err != nil {
		return nil, err
	}
	return auditkey.PublicKeys(data, key.Public().(ed25519.PublicKey))
}

// auditKeyCommand prints what others need to verify the audit stream.
func auditKeyCommand(a *kit.App) *cobra.Command {
	var file, data string
	c := &cobra.Command{
		Use: "key", Short: "print the public key that verifies the audit stream, then any that signed before", Args: kit.NoArguments,
		Example: "  payhub audit key --config payhub.yaml\n  payhub audit key --data ./payhub-data",
		RunE: func(c *cobra.Command, _ []string) error {
			at := filepath.Join(data, "audit.key")
			if data == "" {
				loaded, err := a.LoadConfig(c, file, nil)
				if err != nil {
					return err
				}
				data, at = loaded.Engine.Data, auditkey.File(&loaded.Config)
			}
			keys, err := auditPublicKeys(data, at)
			if err != nil {
				return kit.Failed("audit key", err.Error(),
					"name the node's --config or --data; a node creates its key at its first start with an exporter")
			}
			var lines []string
			for _, key := range keys {
				lines = append(lines, inbox.PublicKeyText(key))
			}
			result := map[string]any{"publicKey": lines[0]}
			if len(lines) > 1 {
				result["earlierKeys"] = lines[1:]
			}
			return a.Print(result, func(w io.Writer) { fmt.Fprintln(w, strings.Join(lines, "\n")) })
		},
	}
	c.Flags().StringVar(&file, "config", "", "configuration file (PAYHUB_CONFIG)")
	c.Flags().StringVar(&data, "data", "", "data folder of the node, in place of a configuration")
	return c
}
