package config

import (
	"net/url"
	"time"

	"github.com/payhub/payhub/internal/phee/observer"
)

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
func (t Tenant) Declarations() (all []observer.Declaration) {
	for _, j := range t.Jobs {
		all = append(all, observer.Declaration{
			Type: j.Type, Step: observer.Step(j.Step), Done: j.Done, Rejected: j.Rejected, ByMessage: j.ByMessage, Receipt: j.Receipt,
		})
	}
	return all
}

func (t Tenant) validatePaymentHubEE(refuse func(key, format string, args ...any)) {
	reject := func(format string, args ...any) {
		refuse("hub.tenants", "has a tenant %q "+format, append([]any{t.ID}, args...)...)
	}
	declared := map[string]bool{}
	for _, d := range t.Declarations() {
		if err := d.Check(); err != nil {
			reject("whose declaration of %q in jobs is invalid: %v", d.Type, err)
		}
		if declared[d.Type] {
			reject("with %q twice in jobs", d.Type)
		}
		declared[d.Type] = true
	}
	own := t.PaymentHubEE
	if !own.Enabled && (own.NotifySuccess || own.NotifyFailure || own.Timer != 0 || len(own.Validators) > 0) {
		reject("whose paymentHubEE has no effect without enabled: true")
	}
	if own.Timer < 0 || own.Timer%time.Second != 0 {
		reject("whose paymentHubEE.timer is not a positive number of whole seconds")
	}
	validated := map[string]bool{}
	for _, v := range own.Validators {
		address, err := url.Parse(v.URL)
		isHTTP := err == nil && address.Host != "" && (address.Scheme == "http" || address.Scheme == "https")
		if !isHTTP || !keyName.MatchString(v.AMS) || validated[v.AMS] {
			reject("with an invalid entry in paymentHubEE.validators: each needs an ams of its own, such as fineract, and an HTTP url")
		}
		validated[v.AMS] = true
	}
}
