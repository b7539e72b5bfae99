package rollout

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/execution/systemplace"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// dependency is a system that open payments may need.
type dependency struct {
	// at has no rail if any payment of the tenant may need the system.
	at       payment.Place
	identity string
}

// dependenciesOf lists the systems of all tenants, by what a message calls them.
func dependenciesOf(ctx context.Context, of *Generation) (map[string]dependency, error) {
	all := map[string]dependency{}
	for _, t := range of.Settings.Hub.Tenants {
		add := func(what, kind, address, account string) {
			all[what+" of "+t.ID] = dependency{payment.Place{Tenant: t.ID}, places.Identity(kind, address, account)}
		}
		system := t.AccountSystem
		if address, err := url.Parse(system.URL); err == nil { // ledgers share a database, with a schema each
			system.Tenant += address.Query().Get("search_path")
		}
		all["the account system of "+t.ID] = dependency{payment.Place{Tenant: t.ID}, systemplace.Identity(system)}
		for _, s := range t.AccountSystems {
			all["the account system "+s.ID+" of "+t.ID] = dependency{payment.Place{Tenant: t.ID}, systemplace.Identity(s.AccountSystem)}
		}
		if t.Scheme == tenant.SchemeMojaloop {
			add("the scheme", strconv.FormatBool(t.UsesPheeFlows()), t.Mojaloop.Hub, t.FSPID())
		}
		if t.GSMA.URL != "" {
			add("the GSMA provider", "", t.GSMA.URL, "")
		}
		if t.MPESA.URL != "" {
			add("the M-PESA account", "", t.MPESA.URL, t.MPESA.Shortcode)
		}
	}
	rails, err := of.Rails()
	for _, r := range rails {
		if r.Kind != tenant.SchemeMojaloop {
			identity, _ := places.OfRail(r, "").Identify(ctx) // that of a rail needs no call
			all["the rail "+r.Place.String()] = dependency{r.Place, identity}
		}
	}
	return all, err
}

// checkStranding rejects a change that removes or moves a system which has open payments. store may be nil.
func checkStranding(ctx context.Context, store *ops.Store, current, next *Generation, allowMove bool) error {
	before, err := dependenciesOf(ctx, current)
	if err != nil {
		return err
	}
	after, err := dependenciesOf(ctx, next)
	if err != nil {
		return err
	}
	var wrong []error
	for _, name := range slices.Sorted(maps.Keys(before)) {
		now, stays := after[name]
		if stays && (allowMove || now == before[name]) {
			continue
		}
		switch open, err := hasOpenWork(ctx, store, before[name].at); {
		case err != nil:
			return fmt.Errorf("it is not known whether %s has open payments: %w", name, err)
		case open && stays:
			wrong = append(wrong, fmt.Errorf("%s has open payments, and would get another address: use --allow-move if it has moved", name))
		case open:
			wrong = append(wrong, fmt.Errorf("%s has open payments, and would be removed: keep it until they are final", name))
		}
	}
	return errors.Join(wrong...)
}

func hasOpenWork(ctx context.Context, store *ops.Store, at payment.Place) (bool, error) {
	if store == nil {
		return false, errors.New("this node has no operations store")
	}
	batches, err := ops.NewBatches(store).List(ctx, ops.BatchFilter{Tenant: at.Tenant, State: string(ops.BatchRunning)}, ops.Page{Limit: 1})
	if err != nil || len(batches.Items) > 0 { // its queued rows may take any rail
		return true, err
	}
	if at.OnRail() {
		open, err := store.OpenByRail(ctx)
		return open[at].Open > 0, err
	}
	states := []string{string(contract.Received), string(contract.Reserved), string(contract.InDoubt)}
	open, err := store.Transfers(ctx, ops.TransferFilter{AnyTenant: at.Tenant, States: states}, ops.Page{Limit: 1})
	return len(open.Items) > 0, err
}
