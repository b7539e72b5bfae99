package rollout

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/authoring/deployment"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/records/settings"
	"github.com/payhub/payhub/internal/platform/retry"
)

// Propose implements admin.SettingsService. It calls no address of the document, which has not been approved yet.
func (f *Follower) Propose(ctx context.Context, c settings.Change) (settings.Change, error) {
	if f.node.IsDemo {
		return c, f.reject(errors.New("the demo's tenants are fixed, so that it reaches no real place: use payhub dev without --demo"))
	}
	next, _, err := config.ParseDocument("the document", []byte(c.Document))
	if err != nil {
		return c, f.reject(err)
	}
	if err := next.CheckSecrets(f.node.Kinds); err != nil {
		return c, f.reject(err)
	}
	if err := next.CheckReferences(f.node.Kinds); err != nil {
		return c, f.reject(err)
	}
	history, err := f.History(ctx)
	if err != nil {
		return c, err
	}
	base, err := f.Read(ctx, history.Latest())
	if err != nil {
		return c, err
	}
	if base == nil {
		base = f.current.Load().Document()
	}
	if err := tenant.CheckCount(len(next), len(base)); err != nil {
		return c, f.reject(err)
	}
	c.Base, c.Document = history.Latest().Number, next.String()
	if err := settings.CheckSize(c.Document); err != nil {
		return c, f.reject(err)
	}
	if c.Diff = base.Diff(next, f.node.Kinds); len(c.Diff) == 0 {
		c.Diff = []string{"no value changes"}
	}
	if c.AllowMove {
		c.Diff = append(c.Diff, "! places with open payments may get another address")
	}
	moved := base.MovedSecrets(next, f.node.Kinds)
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
func (f *Follower) check(ctx context.Context, d config.Document, allowMove bool, run documentCheck) error {
	if err := run(ctx, d, allowMove); err != nil {
		return f.reject(errors.New(f.explain(ctx, d, allowMove, err)))
	}
	return nil
}

// checkOffline makes the checks of `payhub config show`, and those against what is deployed and what is open.
func (f *Follower) checkOffline(ctx context.Context, d config.Document, allowMove bool) error {
	next, err := f.node.Inspect(ctx, d)
	if err != nil {
		return err
	}
	defer next.Discard()
	if f.current.Load() == nil { // a node that is starting has no settings to compare them with
		return nil
	}
	return f.checkTransition(ctx, next, allowMove)
}

// checkTransition rejects settings that would strand open payments, or whose flows and hooks could not run.
func (f *Follower) checkTransition(ctx context.Context, next *Generation, allowMove bool) error {
	current, store := f.current.Load(), f.node.Store
	if current.Starter == nil { // Only a hub applies settings. Another node gets here to explain why it cannot build them.
		return nil
	}
	before, err := current.Tenants()
	if err != nil {
		return err
	}
	after, err := next.Tenants()
	if err != nil {
		return err
	}
	wrong := []error{
		checkStranding(ctx, store, current, next, allowMove),
		deployment.CheckNewHooks(ctx, store, before, after),
		checkNewGrants(current, next, func(_ string, g tenant.Grant) error { return checkGrantedProcess(ctx, current.Starter, g) }),
		checkRemovedGrants(ctx, store, current, next),
	}
	planned := deployment.Bindings{Tenants: after, Store: store, Starter: current.Starter}
	for _, warning := range planned.AddedWarnings(ctx, current.Warnings()) {
		wrong = append(wrong, errors.New(warning))
	}
	return errors.Join(wrong...)
}

// Apply implements admin.SettingsService. It first builds the settings for a trial, which opens their ledgers.
func (f *Follower) Apply(ctx context.Context, action contract.OperatorAction, c settings.Change) (settings.Version, error) {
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
func (f *Follower) recordApplied(v settings.Version, c settings.Change) {
	f.node.Audit(v.By, fmt.Sprintf("settings version %d applied by action %s", v.Number, v.Action), c.Diff)
}

func (f *Follower) try(ctx context.Context, next config.Document, allowMove bool) error {
	trial, err := f.node.Build(ctx, next)
	if err != nil {
		return err
	}
	defer trial.Discard()
	if err := f.checkTransition(ctx, trial, allowMove); err != nil {
		return err
	}
	return checkNewGrants(f.current.Load(), trial, func(id string, g tenant.Grant) error {
		return checkGrantedAccount(ctx, trial, id, g)
	})
}

// reject is for errors that quote no resolved value. It must not redact them: a caller could then test guesses of a secret.
func (f *Follower) reject(cause error) error {
	return fmt.Errorf("%w: %s", settings.ErrRejected, cause.Error())
}
