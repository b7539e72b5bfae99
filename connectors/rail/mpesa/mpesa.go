// Package mpesa is the rail of one M-PESA shortcode, through Safaricom's Daraja API: prompts, payouts, reversals, paybill and till
// payments, and the balance.
//
// Daraja gives the outcome of a payout only in a callback, and its status query responds in a callback too. It has no documented
// "not found", so a query never returns None.
//
// This package is not part of the supported API, and may change in any release.
package mpesa

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"

	daraja "github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/internal/platform/providertext"
)

// Settings are the keys of a rail of the kind mpesa.
type Settings struct {
	URL            string `koanf:"url" setting:"url"`
	ConsumerKey    string `koanf:"consumerKey" setting:"secret"`
	ConsumerSecret string `koanf:"consumerSecret" setting:"secret"`
	Shortcode      string `koanf:"shortcode" setting:"public"`
	// Till is the Buy Goods till under Shortcode; empty means that Shortcode is a paybill.
	Till string `koanf:"till" setting:"public"`
	// Passkey turns on prompts.
	Passkey string `koanf:"passkey" setting:"secret"`
	// Initiator and SecurityCredential turn on payouts, reversals and the balance. Command is the kind of the payouts.
	Initiator          string `koanf:"initiator" setting:"user"`
	SecurityCredential string `koanf:"securityCredential" setting:"secret"`
	Command            string `koanf:"command" setting:"public"`
	// B2B turns on payouts to tills and paybills.
	B2B bool `koanf:"b2b"`
	// IDType is Safaricom's code for the kind of a payee's nationalId; the default is 01.
	IDType string `koanf:"idType" setting:"public"`
	// ResendWithin is how long a payout that M-PESA has not acknowledged is repeated under its key; the default is an hour.
	ResendWithin time.Duration `koanf:"resendWithin"`
	// C2B turns on paybill or till payments. ResponseType is what M-PESA does if a validation gets no response.
	C2B          bool   `koanf:"c2b"`
	ResponseType string `koanf:"responseType" setting:"public"`
	// B2CVersion is v3 (the default) or v1, and C2BVersion is v2 (the default) or v1. An app is subscribed to one version of each.
	B2CVersion string `koanf:"b2cVersion" setting:"public"`
	C2BVersion string `koanf:"c2bVersion" setting:"public"`
	// PullFrom turns on the recovery of lost confirmations, for payments after this time. NominatedNumber registers for it.
	PullFrom        string `koanf:"pullFrom" setting:"public"`
	NominatedNumber string `koanf:"nominatedNumber" setting:"public"`
	// Sources are the networks from which Safaricom calls; empty allows all. A paybill needs them unless M-PESA can verify its
	// confirmations.
	Sources []string `koanf:"sources" setting:"public"`
}

// Rail is one shortcode.
type Rail struct {
	settings Settings
	client   *daraja.Client
	sources  networks
	pullFrom time.Time
	hub      rail.Hub // nil until Listen
	// credentialRejected stops the status and balance queries until a resumption, because further failures lock the credential.
	credentialRejected atomic.Bool
}

// New validates the settings. It sends no request.
func New(s Settings, client *http.Client) (*Rail, error) { return NewSharing(s, client, nil) }

// NewSharing is New for a rail that shares its access token with the other clients of its app.
func NewSharing(s Settings, client *http.Client, tokens daraja.ShareTokens) (*Rail, error) {
	s.Command, s.ResponseType = cmp.Or(s.Command, "BusinessPayment"), cmp.Or(s.ResponseType, "Completed")
	s.B2CVersion, s.C2BVersion = cmp.Or(s.B2CVersion, "v3"), cmp.Or(s.C2BVersion, "v2")
	s.ResendWithin, s.IDType = cmp.Or(s.ResendWithin, time.Hour), cmp.Or(s.IDType, "01")
	if err := s.validate(); err != nil {
		return nil, err
	}
	r := &Rail{settings: s}
	for _, source := range s.Sources {
		prefix, err := netip.ParsePrefix(source)
		if err != nil {
			return nil, fmt.Errorf("sources: %q is not a network such as 196.201.214.0/24", source)
		}
		r.sources = append(r.sources, prefix)
	}
	var err error
	if s.PullFrom != "" {
		if r.pullFrom, err = time.Parse(time.RFC3339, s.PullFrom); err != nil {
			return nil, errors.New(`pullFrom must be a time in quotes, such as "2030-01-31T00:00:00+03:00"`)
		}
	}
	// Each prompt has a callback address of its own, and only prompts use the passkey. The client requires a value for both.
	r.client, err = daraja.New(daraja.Config{
		BaseURL: s.URL, CallbackURL: "https://unused.invalid", Shortcode: s.Shortcode, Till: s.Till, Passkey: cmp.Or(s.Passkey, "unused"),
		ConsumerKey: s.ConsumerKey, ConsumerSecret: s.ConsumerSecret, HTTP: client, Tokens: tokens,
	})
	return r, err
}

func (s Settings) validate() error {
	switch {
	case s.URL == "" || s.Shortcode == "" || s.ConsumerKey == "" || s.ConsumerSecret == "":
		return errors.New("url, shortcode, consumerKey and consumerSecret are required")
	case (s.Initiator == "") != (s.SecurityCredential == ""):
		return errors.New("initiator and securityCredential go together")
	case s.Passkey == "" && s.Initiator == "" && !s.C2B:
		return errors.New("the rail does nothing: set passkey for prompts, initiator for payouts, or c2b for paybill and till payments")
	case !slices.Contains([]string{"BusinessPayment", "SalaryPayment", "PromotionPayment"}, s.Command):
		return errors.New("command must be BusinessPayment, SalaryPayment or PromotionPayment")
	case s.ResponseType != "Completed" && s.ResponseType != "Cancelled":
		return errors.New("responseType must be Completed or Cancelled")
	case s.B2CVersion != "v3" && s.B2CVersion != "v1":
		return errors.New("b2cVersion must be v3 or v1")
	case s.C2BVersion != "v2" && s.C2BVersion != "v1":
		return errors.New("c2bVersion must be v2 or v1")
	case s.B2B && s.Initiator == "":
		return errors.New("b2b needs an initiator")
	case s.PullFrom != "" && !s.C2B:
		return errors.New("pullFrom needs c2b")
	case s.C2B && s.Till != "" && s.Passkey != "":
		return errors.New("a till cannot have both passkey and c2b: its confirmations name no account, so a prompt would be credited twice")
	}
	return nil
}

// Identity implements rail.Identifier.
func (r *Rail) Identity() (address, account string) { return r.settings.URL, r.settings.Shortcode }

// Capabilities implements rail.Rail. A prompt has no idempotency key, and how long Daraja remembers that of a payout is not documented.
func (r *Rail) Capabilities(context.Context) (rail.Capabilities, error) {
	can := rail.Capabilities{NeverNone: true, PollEvery: 30 * time.Second, Issuer: "mpesa"} // receipts are unique across shortcodes
	can.ListsFrom = r.pullFrom
	if r.settings.Initiator != "" {
		can.Operations = append(can.Operations, rail.Payout)
	}
	if r.settings.Passkey != "" {
		can.Operations = append(can.Operations, rail.Collect)
	}
	return can, nil
}

// Rules implements rail.RuleDeclarer. The bounds of a payout are Safaricom's published ones.
func (r *Rail) Rules(context.Context) (rail.Rules, error) {
	payees := []rail.PartyForm{{Type: "MSISDN", Pattern: `\+?254[0-9]{9}`, Hint: "a phone number of 12 digits that begins with 254"}}
	if r.settings.B2B {
		payees = append(payees, businessForm)
	}
	return rail.Rules{
		rail.Payout: {
			Parties: payees,
			Amounts: []rail.AmountRange{{Currency: "KES", Unit: "1", Min: "10", Max: "250000"}},
		},
		rail.Collect: {
			Parties: []rail.PartyForm{{Type: "MSISDN", Pattern: `\+?[1-9][0-9]{9,14}`, Hint: "a phone number with a country code"}},
			Amounts: []rail.AmountRange{{Currency: "KES", Unit: "1"}},
		},
	}, nil
}

// Send implements rail.Rail.
func (r *Rail) Send(ctx context.Context, op rail.Operation) rail.Result {
	ctx = limit.Patient(ctx)
	switch {
	case op.CallbackURL == "":
		return rail.Result{State: rail.NotSent, Reason: "M-PESA needs a callback address: set callbacks.url"}
	case op.Kind == rail.Collect:
		return r.prompt(ctx, op)
	}
	r.credentialRejected.Store(false) // a paused rail gets no payout, so an operator has resumed it
	if isReversal(op) {
		return r.reverse(ctx, op)
	}
	return r.payOut(ctx, op)
}

// Resume implements rail.Resumer.
func (r *Rail) Resume() { r.credentialRejected.Store(false) }

// Query implements rail.Rail.
func (r *Rail) Query(ctx context.Context, op rail.Operation) rail.Result {
	if op.Incoming {
		return r.requestVerification(limit.Patient(ctx), op)
	}
	if op.Kind == rail.Collect {
		return r.followPrompt(ctx, op)
	}
	return r.requestStatus(limit.Patient(ctx), op)
}

// ReadCallback implements rail.CallbackReader.
func (r *Rail) ReadCallback(ctx context.Context, op rail.Operation, request *http.Request, body []byte) rail.Result {
	if !r.sources.admit(request) {
		return rail.Result{Reason: "the callback came from outside the rail's sources"}
	}
	if op.Incoming {
		return r.readVerification(op, body)
	}
	if op.Kind == rail.Collect {
		return r.readPrompt(ctx, op, body)
	}
	return r.readPayout(op, request, body)
}

// networks are those from which Safaricom calls. An empty list admits every request.
type networks []netip.Prefix

func (n networks) admit(request *http.Request) bool {
	if len(n) == 0 {
		return true
	}
	from, err := netip.ParseAddrPort(request.RemoteAddr)
	return err == nil && slices.ContainsFunc(n, func(source netip.Prefix) bool { return source.Contains(from.Addr().Unmap()) })
}

// failure is the result of a request that got no acknowledgement. Other errors name addresses, which callers must not read.
func failure(err error) rail.Result {
	var busy *sdk.Busy
	var fault *daraja.Fault
	switch {
	case errors.As(err, &busy):
		return rail.Result{State: rail.NotSent, Busy: true, Reason: "M-PESA's rate limit, or the rail's, is reached"}
	case errors.Is(err, daraja.ErrNotSent) && errors.As(err, &fault):
		return rail.Result{State: rail.NotSent, Scope: rail.ScopePlace, Reason: "M-PESA rejected the access token: " + describe(fault)}
	case errors.Is(err, daraja.ErrNotSent):
		reason := providertext.Append("M-PESA cannot be reached, or issues no token", providertext.Of(err))
		return rail.Result{State: rail.NotSent, Scope: rail.ScopePlace, Reason: reason}
	case errors.As(err, &fault):
		return rail.Result{Scope: rail.ScopeOfStatus(fault.Status), Busy: isRateLimited(fault), Reason: "M-PESA returned " + describe(fault)}
	}
	return rail.Result{Reason: "M-PESA gave no usable response"}
}

func isRateLimited(fault *daraja.Fault) bool {
	return fault != nil && fault.Status == http.StatusTooManyRequests
}

func describe(fault *daraja.Fault) string {
	return providertext.Append(fmt.Sprintf("HTTP %d with the error code %.32q", fault.Status, fault.Code), fault.Message)
}
