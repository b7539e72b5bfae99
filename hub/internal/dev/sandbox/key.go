package sandbox

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/platform/atomicfile"
)

// The files of payhub dev --keys in the data folder. The secret is kept, so that each start prints the same key.
const (
	sandboxKeyFile    = "api-keys.json"
	sandboxSecretFile = "shop.key"

	sandboxKeyName = "shop"
	devCustomer    = "MSISDN/27710101999"
)

// PrepareKey prints the sandbox's key, and creates it at the first start. It returns the path of the key file.
func PrepareKey(c *config.Loaded, output io.Writer) (keyFile string, err error) {
	if c.Gateway.Security.Mode != "none" || len(c.Hub.Tenants) == 0 {
		return "", errors.New("it needs a tenant, and gateway.security.mode none. In another mode, set gateway.security.apiKeys")
	}
	keyFile, secretFile := filepath.Join(c.Engine.Data, sandboxKeyFile), filepath.Join(c.Engine.Data, sandboxSecretFile)
	secret, err := os.ReadFile(secretFile)
	if errors.Is(err, fs.ErrNotExist) {
		secret, err = createSandboxKey(c, keyFile, secretFile)
	}
	if err != nil {
		return "", err
	}
	_, err = fmt.Fprintf(output, "API key of the sandbox: %s\n", strings.TrimSpace(string(secret)))
	return keyFile, err
}

// createSandboxKey makes a key of the first tenant. It is limited to the seeded accounts if there are any, as a shop's key would be.
func createSandboxKey(c *config.Loaded, keyFile, secretFile string) ([]byte, error) {
	first := c.Hub.Tenants[0]
	assignment := auth.Assignment{Role: auth.PaymentClient, Tenants: []string{first.ID}}
	if hasDevRail(first) {
		assignment.Accounts = []string{"ACCOUNT_ID/" + devShopAccount, devCustomer}
	}
	const years = 100
	secret, key, err := guard.NewKey(sandboxKeyName, assignment, time.Now().AddDate(years, 0, 0))
	if err != nil {
		return nil, err
	}
	keys, err := json.MarshalIndent([]guard.Key{key}, "", "  ")
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(c.Engine.Data, 0o700); err != nil {
		return nil, err
	}
	if err := atomicfile.Write(keyFile, keys); err != nil {
		return nil, err
	}
	return []byte(secret), atomicfile.Write(secretFile, []byte(secret+"\n"))
}
