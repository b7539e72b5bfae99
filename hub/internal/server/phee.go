package server

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	adapter "github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/api"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/phee"
	"github.com/payhub/payhub/internal/phee/dialect"
	"github.com/payhub/payhub/internal/phee/mojaloop"
	"github.com/payhub/payhub/internal/phee/observer"
	"github.com/payhub/payhub/internal/phee/scheme"
	"github.com/payhub/payhub/internal/platform/signature"
	"github.com/payhub/payhub/internal/sim/switchsim"
)

// openPhee serves the jobs of Payment Hub EE's workers, so that its flows run unchanged (payhub deploy --dfsp). Dev adds the mock
// connector and, if no tenant uses these flows over Mojaloop, a simulated switch between the tenants.
func openPhee(h *Host, tenants []config.Tenant) (c Scheme, err error) {
	if !h.HasRole("connectors") {
		return c, nil
	}
	parts := phee.Parts{
		Tenants: tenantIDs(tenants), Engine: h.Client, Inbox: h.Inbox, Inbound: &mojaloop.Inbound{Inbox: h.Inbox, Engine: h.Client}, Mocks: h.dev,
	}
	if parts.Systems, err = h.accountSystems(); err != nil {
		return c, err
	}
	if parts.Providers, err = h.wallets(); err != nil {
		return c, err
	}
	if parts.MPESA, err = h.businesses(); err != nil {
		return c, err
	}
	switch participants, err := participantsOf(h, tenants, usesPheeFlows); {
	case err != nil:
		return c, err
	case len(participants) > 0:
		parts.Scheme = scheme.Confirming{Scheme: scheme.New(participants, h.Client, time.Now), Log: h.Client}
		parts.Outcome = adapter.NewOutcomes(participants, h.Client, api.TransferAPIs()...).Query
	case h.dev:
		parts.Scheme = switchsim.New(parts.Inbound, directory(parts.Tenants, parts.Systems))
	}
	barrier := restored.NewBarrier(h.Client)
	for _, id := range parts.Tenants {
		h.workers.serveOnDemand("phee", func() []sdk.Handler { return awaitRecovery(h, barrier, parts.OfTenant(id)) })
	}
	return Scheme{Handlers: parts.Shared()}, nil
}

// usesPheeFlows reports whether a tenant's Mojaloop messages go to Payment Hub EE's flows. By default they do if it pays with a published one.
func usesPheeFlows(t config.Tenant) bool {
	pays := t.Flows[tenant.PurposeTransfer]
	published := strings.HasPrefix(pays, "PayerFundTransfer") || strings.HasPrefix(pays, "payer-fund-transfer")
	return t.Scheme == tenant.SchemeMojaloop && (t.Mojaloop.Flows == "phee" || t.Mojaloop.Flows == "" && published)
}

// importers lists the tenants that have payments from Payment Hub EE.
func importers(tenants []config.Tenant) []string {
	return tenantIDs(slices.DeleteFunc(slices.Clone(tenants), func(t config.Tenant) bool { return !t.ImportedPayments }))
}

// schemeServer serves the switch's requests to a tenant.
func schemeServer(t config.Tenant, p *adapter.Participant, starter *intake.Starter, box adapter.Inbox) *adapter.Server {
	if !usesPheeFlows(t) {
		return adapter.NewServer(p, starter, box)
	}
	client := starter.Client
	in := &mojaloop.Inbound{Inbox: box, Engine: client}
	return adapter.NewServer(p, scheme.NewEngine(client, in, p), scheme.NewInbox(box, client, time.Now))
}

// directory finds a party's tenant by querying each account system in order.
func directory(tenants []string, systems systemsByTenant) switchsim.Directory {
	return func(ctx context.Context, party contract.Party) (string, bool) {
		for _, id := range tenants {
			if system, ok := systems(id); ok {
				found := system.LookupParty(ctx, ams.PartyID{Type: party.Type, Identifier: party.ID, SubID: party.SubID})
				if _, known := found.Value(); known {
					return id, true
				}
			}
		}
		return "", false
	}
}

// dialectOf returns nil for a tenant that keeps nothing of Payment Hub EE.
func dialectOf(t config.Tenant) *dialect.Settings {
	own := t.PaymentHubEE
	if !own.Enabled {
		return nil
	}
	s := &dialect.Settings{NotifySuccess: own.NotifySuccess, NotifyFailure: own.NotifyFailure, Timer: own.Timer}
	s.Zone, _ = time.LoadLocation(cmp.Or(t.Reconciliation.TimeZone, t.AccountSystem.TimeZone)) // validated with the settings
	s.Validators = map[string]string{}
	for _, v := range own.Validators {
		s.Validators[v.AMS] = v.URL
	}
	return s
}

// responseSigners returns the signers of the tenants whose callers expect Payment Hub EE's signature, which needs an RSA key.
func responseSigners(tenants *tenant.Directory) map[string]*signature.Signer {
	signers := map[string]*signature.Signer{}
	for _, t := range tenants.All() {
		if t.PaymentHubEE != nil && t.SignKey != "" {
			key, _ := os.ReadFile(t.SignKey) // callbackPolicies reports an unreadable key
			signers[t.ID], _ = signature.NewSigner(signature.PHEE, key, t.ID)
		}
	}
	return signers
}

func declaredMoneyJobs(tenants *tenant.Directory) (jobTypes []string) {
	for _, t := range tenants.All() {
		for _, d := range t.Jobs {
			if d.Step != observer.StepNone {
				jobTypes = append(jobTypes, d.Type)
			}
		}
	}
	return jobTypes
}
