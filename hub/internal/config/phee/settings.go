// Package phee has the tenant's settings that only flows without legs read: those of Payment Hub EE, and payhub's retired ones.
package phee

import (
	"net/url"
	"regexp"
	"time"

	"github.com/payhub/payhub/internal/phee/dialect"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Settings are a part of each tenant.
type Settings struct {
	// GSMA is the tenant's mobile money provider.
	GSMA GSMA `koanf:"gsma"`
	// MPESA is the tenant's M-PESA business account, for collections.
	MPESA MPESA `koanf:"mpesa"`
	// Jobs declares what the tenant's own job types do with money in flows without legs. An undeclared job may have moved money.
	Jobs []Job `koanf:"jobs" setting:"public"`
	// PaymentHubEE is for a tenant that keeps Payment Hub EE's connectors or callers.
	PaymentHubEE PaymentHubEE `koanf:"paymentHubEE"`
}

// Job declares what the jobs of one type do with money.
type Job struct {
	// Type is the job type.
	Type string `koanf:"type"`
	// Step is none, collect, deposit, hold, credit, book or release.
	Step string `koanf:"step"`
	// Done are the conditions that together prove its success: NAME=A|B, or NAME for a variable with any value.
	Done []string `koanf:"done"`
	// Rejected are the conditions that together prove that it has moved no money, and never will.
	Rejected []string `koanf:"rejected"`
	// ByMessage declares that the job only sends a request, and that a message to the flow brings the result.
	ByMessage bool `koanf:"byMessage"`
	// Receipt is the variable with the provider's receipt.
	Receipt string `koanf:"receipt"`
}

// PaymentHubEE has what a site of Payment Hub EE has configured in its channel connector.
type PaymentHubEE struct {
	// Enabled gives variables and responses the forms of Payment Hub EE, and trusts the flags of its published job types.
	Enabled bool `koanf:"enabled"`
	// NotifySuccess is the variable isNotificationsSuccessEnabled.
	NotifySuccess bool `koanf:"notifySuccess"`
	// NotifyFailure is the variable isNotificationsFailureEnabled.
	NotifyFailure bool `koanf:"notifyFailure"`
	// Timer is the variable timer: how long a collection or a paybill first waits for its provider; 45 s.
	Timer time.Duration `koanf:"timer"`
	// Validators are the connectors that validate paybills.
	Validators []Validator `koanf:"validators"`
}

// Validator is the connector of an account system.
type Validator struct {
	// AMS is the account system's name in the header amsName, such as fineract.
	AMS string `koanf:"ams" setting:"public"`
	// URL is the connector's address.
	URL string `koanf:"url" setting:"url"`
}

// Declarations returns the tenant's jobs.
func (s Settings) Declarations() (all []observer.Declaration) {
	for _, j := range s.Jobs {
		all = append(all, observer.Declaration{
			Type: j.Type, Step: observer.Step(j.Step), Done: j.Done, Rejected: j.Rejected, ByMessage: j.ByMessage, Receipt: j.Receipt,
		})
	}
	return all
}

// Declares reports whether the hub knows what the jobs of a type do in a tenant's payments.
func (s Settings) Declares(tenant, jobType string) bool {
	declared := &observer.Declared{Jobs: s.Declarations(), Connectors: s.PaymentHubEE.Enabled}
	return observer.Terms{Tenant: tenant, Declared: declared}.Declares(jobType)
}

// Dialect returns the forms of Payment Hub EE, without a time zone.
func (p PaymentHubEE) Dialect() *dialect.Settings {
	validators := map[string]string{}
	for _, v := range p.Validators {
		validators[v.AMS] = v.URL
	}
	return &dialect.Settings{NotifySuccess: p.NotifySuccess, NotifyFailure: p.NotifyFailure, Timer: p.Timer, Validators: validators}
}

// amsName may be put into the id of a flow.
var amsName = regexp.MustCompile(`^[A-Za-z0-9_-]{1,32}$`)

// Validate calls reject for each invalid setting.
func (s Settings) Validate(reject func(format string, args ...any)) {
	if s.GSMA.Limits.HasNegative() {
		reject("it has a negative number in gsma.limits: 0 is no limit")
	}
	if s.MPESA.Limits.HasNegative() {
		reject("it has a negative number in mpesa.limits: 0 is no limit")
	}
	declared := map[string]observer.Declaration{}
	for _, d := range s.Declarations() {
		if err := d.Check(); err != nil {
			reject("the declaration of %q in jobs is invalid: %v", d.Type, err)
		}
		if earlier, isRepeated := declared[d.Type]; isRepeated && !d.IsAlternativeTo(earlier) {
			reject("it has %q twice in jobs, and the two differ in more than done and rejected", d.Type)
		}
		declared[d.Type] = d
	}
	own := s.PaymentHubEE
	if !own.Enabled && (own.NotifySuccess || own.NotifyFailure || own.Timer != 0 || len(own.Validators) > 0) {
		reject("paymentHubEE has no effect without enabled: true")
	}
	if own.Timer < 0 || own.Timer%time.Second != 0 {
		reject("paymentHubEE.timer is not a positive number of whole seconds")
	}
	validated := map[string]bool{}
	for _, v := range own.Validators {
		address, err := url.Parse(v.URL)
		isHTTP := err == nil && address.Host != "" && (address.Scheme == "http" || address.Scheme == "https")
		if !isHTTP || !amsName.MatchString(v.AMS) || validated[v.AMS] {
			reject("it has an invalid entry in paymentHubEE.validators: each needs an ams of its own, such as fineract, and an HTTP url")
		}
		validated[v.AMS] = true
	}
}
