package cli

import (
	"crypto/ed25519"
	"fmt"
	"io"
	"path/filepath"

	"github.com/payhub/payhub/hub/inbox"
	"github.com/spf13/cobra"
)

// auditKeyCommand prints what others need to verify the audit stream.
func (a *app) auditKeyCommand() *cobra.Command {
	var file, data string
	c := &cobra.Command{
		Use: "key", Short: "print the public key that verifies the audit stream", Args: noArguments,
		Example: "  payhub audit key --config payhub.yaml\n  payhub audit key --data ./payhub-data",
		RunE: func(c *cobra.Command, _ []string) error {
			at := filepath.Join(data, "audit.key")
			if data == "" {
				loaded, err := a.loadConfig(c, file, nil)
				if err != nil {
					return err
				}
				at = auditKeyFile(&loaded.Config)
			}
			key, err := signingKey(at)
			if err != nil {
				return failed("audit key", err.Error(), "")
			}
			public := inbox.PublicKeyText(key.Public().(ed25519.PublicKey))
			return a.print(map[string]string{"publicKey": public}, func(w io.Writer) { fmt.Fprintln(w, public) })
		},
	}
	c.Flags().StringVar(&file, "config", "", "configuration file (PAYHUB_CONFIG)")
	c.Flags().StringVar(&data, "data", "", "data folder of the node, in place of a configuration; a key is made when it has none")
	return c
}
