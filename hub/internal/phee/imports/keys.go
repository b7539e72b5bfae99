package imports

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/phee/imported"
	"github.com/payhub/payhub/internal/platform/retry"
)

const (
	apiTenants = "import.tenants"
	// entryTenant is followed by the id of a tenant that has imported payments.
	entryTenant = "tenant "
	// registerTTL is how long a node may miss a new entry. A tenant's first import waits that long.
	registerTTL = 5 * time.Second
	// registerTimeout bounds how long an unavailable partition delays payments, once in each TTL.
	registerTimeout = time.Second
)

func tenantsIn(engine *sdk.Client) register.Register {
	return register.Register{Engine: engine, Key: sdk.OnceKey{API: apiTenants, Key: "all"}}
}

func storeOf(engine *sdk.Client, tenant string) imported.Store {
	return imported.Store{Engine: engine, Tenant: tenant, Announce: func(ctx context.Context) error {
		return announce(ctx, tenantsIn(engine), tenant)
	}}
}

// announce adds a tenant to the register, and returns once every node looks its keys up.
func announce(ctx context.Context, tenants register.Register, tenant string) error {
	entries, err := tenants.Read(ctx)
	if err != nil {
		return err
	}
	wait, own := registerTTL, sdk.Append{Name: entryTenant + tenant, Variables: struct{}{}, Unique: true}
	if i := slices.IndexFunc(entries, func(e sdk.JournalEntry) bool { return e.Name == own.Name }); i >= 0 {
		wait = min(wait, wait-time.Since(entries[i].At))
	} else if err := tenants.Append(ctx, register.Pin(), own); err != nil {
		return err
	}
	if wait > 0 && !retry.Sleep(ctx, wait) {
		return ctx.Err()
	}
	return nil
}

// Keys implements intake.ForeignKeys. A node has one, on which it runs [Keys.Migrate]. It is safe for concurrent use.
type Keys struct {
	engine *sdk.Client
	// migrated is closed once the engine has no rows that are only packed.
	migrated chan struct{}

	mu sync.Mutex
	// hasImports never loses a tenant. It is incomplete until the packed rows are listed and the register is read.
	hasImports       map[string]bool
	isListed, isRead bool
	readAt           time.Time
}

// NewKeys returns keys that look up those of every tenant, until they know better.
func NewKeys(engine *sdk.Client) *Keys {
	return &Keys{engine: engine, migrated: make(chan struct{}), hasImports: map[string]bool{}}
}

// Find implements intake.ForeignKeys.
func (k *Keys) Find(ctx context.Context, tenant, key string) (*payment.Payment, error) {
	if key == "" || !k.mayHaveImports(ctx, tenant) {
		return nil, sdk.ErrNotFound
	}
	view, err := storeOf(k.engine, tenant).ByRequestID(ctx, key)
	if err != nil {
		return nil, err
	}
	return journal.Read(view), nil
}

// mayHaveImports keeps what it knows while the register cannot be read, because an import needs the register too.
func (k *Keys) mayHaveImports(ctx context.Context, tenant string) bool {
	k.mu.Lock()
	now := time.Now()
	isKnown := k.hasImports[tenant] || !k.isListed || now.Sub(k.readAt) < registerTTL
	k.mu.Unlock()
	if !isKnown {
		k.read(ctx, now)
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.hasImports[tenant] || !k.isListed || !k.isRead
}

func (k *Keys) read(ctx context.Context, now time.Time) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), registerTimeout)
	defer cancel()
	entries, err := tenantsIn(k.engine).Read(ctx)
	k.mu.Lock()
	defer k.mu.Unlock()
	k.readAt, k.isRead = now, k.isRead || err == nil
	for _, e := range entries {
		if tenant, isTenant := strings.CutPrefix(e.Name, entryTenant); isTenant {
			k.hasImports[tenant] = true
		}
	}
}
