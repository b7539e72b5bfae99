//go:build integration || slow

package guards

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	payhub "github.com/payhub/payhub/hub"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/authtest"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestMain(m *testing.M) { dev.Main(m) }

const railKey = "0123456789abcdef0123456789abcdef"

// An account's attributes choose the guard that it meets, so all cells of a way share one hub.
const (
	hookSettings = `, accountAttributes: [guard, tier], hooks: {
		payer: {screening: [{decision: sanctions}, {process: question}], fees: {decision: tariff, refunds: true}%s},
		payee: {screening: [{decision: sanctions}, {process: question}], fees: {decision: tariff, refunds: true}}}`
	limitSettings = `, payerLimits: [{period: day, amount: "5", currency: USD, attribute: tier, value: capped},
		{period: day, amount: "100000", currency: USD, attribute: tier, value: open}]`
)

// hub is payhub dev behind a login. Its tenant greenbank has the guards, and the rail acme.
type hub struct {
	*dev.Process
	t       *testing.T
	idp     *authtest.Provider
	flags   []string
	keyFile string
	backups string
	trials  atomic.Int64
}

func startHub(t *testing.T, w way) *hub {
	h := &hub{t: t, idp: authtest.NewProvider(t), keyFile: filepath.Join(t.TempDir(), "keys.json"), backups: t.TempDir()}
	h.idp.Issuer = hubtest.NewServer(t, h.idp).URL
	if err := os.WriteFile(h.keyFile, []byte("[]"), 0o600); err != nil {
		t.Fatal(err)
	}
	var roles []string
	for _, role := range auth.Roles() {
		roles = append(roles, fmt.Sprintf("{role: %s, groups: [%[1]s]}", role))
	}
	settings := limitSettings + w.settings
	if !w.hasNoHooks {
		settings += fmt.Sprintf(hookSettings, w.hooks)
	}
	rail := fmt.Sprintf("{id: acme, kind: http, url: %q, incomingKeys: [%q]}", hubtest.NewServer(t, http.HandlerFunc(serveRail)).URL, railKey)
	const security = "--gateway.security."
	h.flags = []string{
		"--hub.tenants", fmt.Sprintf("[{id: greenbank, rails: [%s]%s}, {id: bluebank%s}]", rail, settings, w.otherTenant),
		"--flows", "testdata", "--hub.maxJobs", "2", "--backup.store", h.backups,
		security + "mode", "oidc", security + "roles", "[" + strings.Join(roles, ", ") + "]", security + "apiKeys", h.keyFile,
		security + "oidc.issuer", h.idp.Issuer, security + "oidc.audience", authtest.Audience,
	}
	h.Process = dev.Start(t, hubtest.NewDataFolder(t), h.flags...)
	return h
}

// serveRail is a rail whose wallets have less than 25.00.
func serveRail(w http.ResponseWriter, r *http.Request) {
	var order struct{ Amount struct{ Amount string } }
	switch body, _ := io.ReadAll(r.Body); {
	case r.URL.Path == "/capabilities":
		fmt.Fprint(w, `{"operations":["collect"],"idempotent":true,"issuer":"acme"}`)
	case json.Unmarshal(body, &order) != nil:
		fmt.Fprint(w, `{"state":"none"}`)
	case order.Amount.Amount >= "25":
		fmt.Fprint(w, `{"state":"rejected","code":"INSUFFICIENT_FUNDS"}`)
	default:
		fmt.Fprintf(w, `{"state":"done","providerReference":"R%.8s"}`, strings.TrimPrefix(r.URL.Path, "/operations/"))
	}
}

func (h *hub) staff() string { return h.idp.Token("maker", "operator", "administrator") }

func (h *hub) client() string { return h.idp.Token("app", "payment-client") }

// command runs payhub as staff.
func (h *hub) command(args ...string) (string, error) {
	var out, log strings.Builder
	environ := []string{
		"PAYHUB_TOKEN=" + h.staff(), "PAYHUB_ADDRESS=" + h.Addresses.GRPC, "PAYHUB_HTTP_ADDRESS=" + h.Addresses.HTTP,
		"PAYHUB_MANAGEMENT_ADDRESS=" + h.Addresses.Management,
	}
	if payhub.Run(h.t.Context(), args, environ, &out, &log) != 0 {
		return "", fmt.Errorf("payhub %v: %s%s", args, &out, &log)
	}
	return strings.TrimSpace(out.String()), nil
}

// restore replaces the hub with its backup, beside the same ledgers and rail.
func (h *hub) restore() error {
	time.Sleep(5 * time.Second) // The operations store catches up.
	h.End(syscall.SIGTERM)
	old, data := h.Data, h.t.TempDir()
	if _, err := h.command("backup", "restore", "--from", h.backups, "--backup", "1", "--data", data, "--old-data", old); err != nil {
		return err
	}
	dev.KeepPreviousStore(h.t, old, data)
	h.Process = dev.Start(h.t, data, h.flags...)
	return nil
}
