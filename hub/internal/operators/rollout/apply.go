package rollout

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/records/settings"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/platform/retry"
)

// Propose implements admin.SettingsService. It calls no address of the document, which has not been approved yet.
func (f *follower) Propose(ctx context.Context, c settings.Change) (settings.Change, error) {
	if demoOf(f.root.node) != nil {
		return c, f.reject(errors.New("the demo's tenants are fixed, so that it reaches no real place: use payhub dev without --demo"))
	}
	next, _, err := config.ParseDocument("the document", []byte(c.Document))
	if err != nil {
		return c, f.reject(err)
	}
	if err := next.CheckSecrets(settingsKinds); err != nil {
		return c, f.reject(err)
	}
	if err := next.CheckReferences(settingsKinds); err != nil {
		return c, f.reject(err)
	}
	history, err := f.History(ctx)
	if err != nil {
		return c, err
	}
	base, err := f.read(ctx, history.Latest())
	if err != nil {
		return c, err
	}
	if base == nil {
		base = f.current.Load().document()
	}
	if err := checkTenantCount(len(next), len(base)); err != nil {
		return c, f.reject(err)
	}
	c.Base, c.Document = history.Latest().Number, next.String()
	if err := settings.CheckSize(c.Document); err != nil {
		return c, f.reject(err)
	}
	if c.Diff = base.Diff(next, settingsKinds); len(c.Diff) == 0 {
		c.Diff = []string{"no value changes"}
	}
	if c.AllowMove {
		c.Diff = append(c.Diff, "! places with open payments may get another address")
	}
	moved := base.MovedSecrets(next, settingsKinds)
	if len(moved) > 0 && !c.AllowMove {
		const fix = "give that host a secret of its own, or use --allow-move if it may have this one"
		return c, f.reject(fmt.Errorf("%s: %s", strings.Join(moved, ", and "), fix))
	}
	for _, line := range moved {
		c.Diff = append(c.Diff, "! "+line)
	}
	return c, f.exclusively(ctx, func() error { return f.check(ctx, next, c.AllowMove, f.checkOffline) })
}

type documentCheck func(ctx context.Context, next config.Document, allowMove bool) error

// check runs a check that resolves a document's secrets, and rejects the document with an error that has none of them.
func (f *follower) check(ctx context.Context, d config.Document, allowMove bool, run documentCheck) error {
	if err := run(ctx, d, allowMove); err != nil {
		return f.reject(errors.New(f.explain(ctx, d, allowMove, err)))
	}
	return nil
}

// checkOffline makes the checks of `payhub config show`, and those against what is deployed and what is open.
func (f *follower) checkOffline(ctx context.Context, next config.Document, allowMove bool) error {
	p, err := f.dormantView(ctx, next)
	if err != nil {
		return err
	}
	if err := p.CheckUpToDate(); err != nil {
		return err
	}
	for i := range p.Hub.Tenants {
		p.Hub.Tenants[i].Mojaloop.ConnectionManager.URL = "" // its client would fetch keys
	}
	h := newHost(p, nil)
	defer discard(h)
	var wrong []error
	checkTenants(h, func(key string, err error) {
		if err != nil {
			wrong = append(wrong, fmt.Errorf("%s%w", key, err))
		}
	})
	if len(wrong) > 0 || f.current.Load() == nil { // a node that is starting has no settings to compare them with
		return errors.Join(wrong...)
	}
	return f.checkTransition(ctx, h, allowMove)
}

// checkTransition rejects settings that would strand open payments, or whose flows and hooks could not run.
func (f *follower) checkTransition(ctx context.Context, next *Host, allowMove bool) error {
	current := f.current.Load()
	tenants, err := tenantsOf(next.node, next.Hub.Tenants)
	if err != nil {
		return err
	}
	wrong := []error{checkStranding(ctx, f.store, current.Host, next, allowMove), checkNewHooks(ctx, f.store, current.tenants.Load(), tenants)}
	wrong = append(wrong, checkNewGrants(current.Host, next, func(_ string, g tenant.Grant) error {
		return checkGrantedProcess(ctx, current.Host, g)
	}))
	wrong = append(wrong, checkRemovedGrants(ctx, f.store, current.Host, next))
	planned := &bindings{tenants: tenants, store: f.store, starter: current.starter}
	for _, warning := range planned.addedWarnings(ctx, current.listWarnings()) {
		wrong = append(wrong, errors.New(warning))
	}
	return errors.Join(wrong...)
}

// Apply implements admin.SettingsService. It first builds the settings for a trial, which opens their ledgers.
func (f *follower) Apply(ctx context.Context, action contract.OperatorAction, c settings.Change) (settings.Version, error) {
	history, err := f.History(ctx)
	if err != nil {
		return settings.Version{}, err
	}
	if v, applied := history.Find(action.ID); applied {
		f.recordApplied(v, c) // the node that applied it may have stopped before it could
		return v, nil
	}
	if history.Latest().Number != c.Base {
		return settings.Version{}, settings.Superseded(history.Latest())
	}
	next, err := config.DecodeDocument(c.Document)
	if err != nil {
		return settings.Version{}, f.reject(err)
	}
	if err := f.exclusively(ctx, func() error { return f.check(ctx, next, c.AllowMove, f.try) }); err != nil {
		return settings.Version{}, err
	}
	v, err := f.Append(ctx, action, c)
	if err == nil {
		f.recordApplied(v, c)
		retry.Sleep(ctx, settings.LeaseTerm) // the action reports success only when no lease of an older version is left
	}
	return v, err
}

// recordApplied puts the diff into an access record, because exporters mask the variables of the action.
func (f *follower) recordApplied(v settings.Version, c settings.Change) {
	if g := f.root.listeners.access.Guard; g != nil {
		g.Trail.RecordChange(v.By, fmt.Sprintf("settings version %d applied by action %s", v.Number, v.Action), guard.Effect{Changes: c.Diff})
	}
}

func (f *follower) try(ctx context.Context, next config.Document, allowMove bool) error {
	trial, err := f.build(ctx, next)
	if err != nil {
		return err
	}
	defer discard(trial.Host)
	if err := f.checkTransition(ctx, trial.Host, allowMove); err != nil {
		return err
	}
	return checkNewGrants(f.current.Load().Host, trial.Host, func(tenant string, g tenant.Grant) error {
		return checkGrantedAccount(ctx, trial.Host, tenant, g)
	})
}

// reject is for errors that quote no resolved value. It must not redact them: a caller could then test guesses of a secret.
func (f *follower) reject(cause error) error {
	return fmt.Errorf("%w: %s", settings.ErrRejected, cause.Error())
}
