package payments

import (
	"cmp"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/payhub/payhub/internal/platform/signingkey"
	"github.com/spf13/cobra"
)

// inboxKey prints the public key that peers and the receivers of callbacks need.
type inboxKey struct {
	a      *kit.App
	config string
	data   string
	pem    bool
}

func inboxKeyCommand(a *kit.App) *cobra.Command {
	k := inboxKey{a: a}
	c := &cobra.Command{
		Use: "key", Short: "print this hub's public key, for its peers and for the receivers of callbacks", Args: kit.NoArguments,
		Example: "  payhub inbox key --config payhub.yaml\n  payhub inbox key --data ./payhub-data --pem",
		RunE:    k.run,
	}
	c.Flags().StringVar(&k.config, "config", "", "configuration file (PAYHUB_CONFIG)")
	c.Flags().StringVar(&k.data, "data", "", "data folder of the hub, in place of a configuration")
	c.Flags().BoolVar(&k.pem, "pem", false, "print the key as PEM, which JWS libraries read")
	return c
}

func (k *inboxKey) run(c *cobra.Command, _ []string) error {
	file, err := k.file(c)
	if err != nil {
		return err
	}
	key, err := signingkey.Read(file)
	if err != nil {
		return kit.Usage("inbox key", "the hub's key cannot be read: "+err.Error(),
			"name the hub's --config or --data; a hub creates its key at its first start")
	}
	public := inbox.PublicKeyText(key.Public().(ed25519.PublicKey))
	if k.pem {
		der, _ := x509.MarshalPKIXPublicKey(key.Public()) // it fails only for an unknown type of key
		public = strings.TrimSpace(string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der})))
	}
	return k.a.Print(map[string]string{"publicKey": public}, func(w io.Writer) { fmt.Fprintln(w, public) })
}

// file finds the private key.
func (k *inboxKey) file(c *cobra.Command) (string, error) {
	if k.data != "" {
		return filepath.Join(k.data, "hub.key"), nil
	}
	loaded, err := k.a.LoadConfig(c, k.config, nil)
	if err != nil {
		return "", err
	}
	return cmp.Or(loaded.Hub.Key, filepath.Join(loaded.Engine.Data, "hub.key")), nil
}
