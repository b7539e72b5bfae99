// Package scenario runs the scenario files of `payhub flow test`.
//
// A case runs the hub's own parts on the engine's core, with state in memory and a mock for each place. Jobs are served one at a time,
// and time moves only by a step, so a case is deterministic.
// docs/reference/scenarios.md describes the format.
package scenario

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// IsFile reports whether a name is that of a scenario file.
func IsFile(name string) bool {
	name = strings.ToLower(name)
	return strings.HasSuffix(name, ".test.yaml") || strings.HasSuffix(name, ".test.yml")
}

// File is a parsed scenario file.
type File struct {
	name  string
	cases []testCase
}

// setup is what a case starts from. That of the file applies to all its cases.
type setup struct {
	Settings  string                `yaml:"settings"`
	Flow      string                `yaml:"flow"`
	Tenants   map[string]tenantSpec `yaml:"tenants"`
	Payment   paymentSpec           `yaml:"payment"`
	Variables object                `yaml:"variables"`
	Mocks     map[string]responses  `yaml:"mocks"`
	Users     map[string]userSpec   `yaml:"users"`
	// AllowNulls, if set, has the only elements whose expressions may meet a null.
	AllowNulls *[]string `yaml:"allowNulls"`
}

type testCase struct {
	Setup  setup        `yaml:",inline"`
	Name   string       `yaml:"name"`
	Steps  []step       `yaml:"steps"`
	Expect *expectation `yaml:"expect"`

	ownMocks []string // not inherited from the file, so they must be used
	// settings are the hub's, with the case's tenants applied. They are nil if the case names none.
	settings *config.Loaded
}

type tenantSpec struct {
	Scheme   string                 `yaml:"scheme"`
	Hooks    *tenant.Hooks          `yaml:"hooks"`
	Accounts map[string]accountSpec `yaml:"accounts"`
	Fees     struct {
		Accounts   map[string]string `yaml:"accounts"`
		Rounding   string            `yaml:"rounding"`
		MaxPercent int               `yaml:"maxPercent"`
		MaxFlat    map[string]string `yaml:"maxFlat"`
	} `yaml:"fees"`
	Checks           *checksSpec       `yaml:"checks"`
	SuspenseAccounts map[string]string `yaml:"suspenseAccounts"`
	// AccountSystems are the ids of the further ones.
	AccountSystems []string       `yaml:"accountSystems"`
	Grants         []tenant.Grant `yaml:"grants"`

	// changes are all keys but accounts, as they apply to the hub's settings. It is nil if the file does not name the tenant.
	changes object
	// misfit is why they are invalid without settings, or nil.
	misfit error
}

type checksSpec struct {
	ExchangeRates []tenant.RateBand `yaml:"exchangeRates"`
}

// over returns the tenant with what it leaves out taken from another.
func (t tenantSpec) over(below tenantSpec) tenantSpec {
	t.Scheme, t.Hooks, t.Accounts = cmp.Or(t.Scheme, below.Scheme), cmp.Or(t.Hooks, below.Hooks), merged(below.Accounts, t.Accounts)
	t.Fees.Accounts, t.Fees.Rounding = merged(below.Fees.Accounts, t.Fees.Accounts), cmp.Or(t.Fees.Rounding, below.Fees.Rounding)
	t.Fees.MaxPercent, t.Fees.MaxFlat = cmp.Or(t.Fees.MaxPercent, below.Fees.MaxPercent), merged(below.Fees.MaxFlat, t.Fees.MaxFlat)
	t.Checks, t.misfit = cmp.Or(t.Checks, below.Checks), cmp.Or(t.misfit, below.misfit)
	t.changes = overlaid(below.changes, t.changes)
	if t.Grants == nil {
		t.Grants = below.Grants
	}
	t.SuspenseAccounts = merged(below.SuspenseAccounts, t.SuspenseAccounts)
	t.AccountSystems = slices.Concat(below.AccountSystems, t.AccountSystems)
	return t
}

type accountSpec struct {
	Balance string `yaml:"balance"` // with the currency
	Alias   string `yaml:"alias"`
	Holder  string `yaml:"holder"`

	Attributes map[string]string `yaml:"attributes"`
}

type paymentSpec struct {
	Amount      string `yaml:"amount"` // with the currency
	Tenant      string `yaml:"tenant"`
	Payer       string `yaml:"payer"`
	PayeeTenant string `yaml:"payeeTenant"`
	Payee       string `yaml:"payee"`
	Incoming    bool   `yaml:"incoming"`
	PayerRail   string `yaml:"payerRail"`
	PayeeRail   string `yaml:"payeeRail"`
	Caller      string `yaml:"caller"`
}

// payStep is one entry of the step pay. All its payments are accepted before any of them runs.
type payStep struct {
	Payment paymentSpec `yaml:",inline"`
	Times   *int        `yaml:"times"`
}

// maxTimes bounds the payments of one entry.
const maxTimes = 1000

// payments lists those that a step orders, with what they leave out taken from the case's payment.
func (s step) payments(usual paymentSpec) (all []paymentSpec) {
	for _, entry := range s.Pay {
		all = append(all, slices.Repeat([]paymentSpec{entry.Payment.over(usual)}, *cmp.Or(entry.Times, new(1)))...)
	}
	return all
}

// over returns the payment with what it leaves out taken from another.
func (p paymentSpec) over(below paymentSpec) paymentSpec {
	return paymentSpec{
		Amount: cmp.Or(p.Amount, below.Amount), Incoming: p.Incoming || below.Incoming,
		Tenant: cmp.Or(p.Tenant, below.Tenant), Payer: cmp.Or(p.Payer, below.Payer),
		PayeeTenant: cmp.Or(p.PayeeTenant, below.PayeeTenant), Payee: cmp.Or(p.Payee, below.Payee),
		PayerRail: cmp.Or(p.PayerRail, below.PayerRail), PayeeRail: cmp.Or(p.PayeeRail, below.PayeeRail),
		Caller: cmp.Or(p.Caller, below.Caller),
	}
}

// response is what a mock does with one job or operation.
type response struct {
	Complete object `yaml:"complete"`
	// Response is a connector's, from which the task's headers make the variables.
	Response object `yaml:"response"`
	// Sent is a text that the request of a REST task must contain, to get that response.
	Sent   string `yaml:"sent"`
	Error  string `yaml:"error"`
	Fail   string `yaml:"fail"`
	Reject string `yaml:"reject"`
	Fault  string `yaml:"fault"`
	// By is the user who completes a user task. Forbidden is a part of the rejection that the completion must get.
	By        string `yaml:"by"`
	Forbidden string `yaml:"forbidden"`
}

// The faults of a mock.
const (
	faultNone         = "none"
	faultTimeout      = "timeout"
	faultLostRequest  = "lost-request"
	faultLostResponse = "lost-response"
	faultUnreachable  = "unreachable"
	faultPending      = "pending"
	faultUnconfirmed  = "unconfirmed"
)

type step struct {
	Advance string `yaml:"advance"`
	Publish *struct {
		Name      string `yaml:"name"`
		Key       string `yaml:"key"`
		Variables object `yaml:"variables"`
	} `yaml:"publish"`
	Respond map[string]response       `yaml:"respond"`
	Decide  contract.Decision         `yaml:"decide"`
	Cancel  bool                      `yaml:"cancel"`
	Confirm *confirmation             `yaml:"confirm"`
	Pay     contract.Entries[payStep] `yaml:"pay"`
	Refund  *refundStep               `yaml:"refund"`
	Open    *openStep                 `yaml:"open"`
	Expect  *expectation              `yaml:"expect"`
}

type refundStep struct {
	// Of is the name of a start. By default the step refunds the latest of the case's own payments.
	Of         string `yaml:"of"`
	Amount     string `yaml:"amount"`
	ReturnFees bool   `yaml:"returnFees"`
}

type legExpectation struct {
	Amount  string `yaml:"amount"`
	Account string `yaml:"account"`
	Rail    string `yaml:"rail"`
	State   string `yaml:"state"`
}

type expectation struct {
	State      string            `yaml:"state"`
	Code       string            `yaml:"code"`
	Fee        string            `yaml:"fee"`
	Balances   map[string]string `yaml:"balances"`
	Held       map[string]string `yaml:"held"`
	Variables  object            `yaml:"variables"`
	Visited    []string          `yaml:"visited"`
	NotVisited []string          `yaml:"notVisited"`
	Incident   string            `yaml:"incident"`
	// Payments has the state of each of the case's own payments and refunds.
	Payments []string `yaml:"payments"`
	// Asks has the names of the open questions. It is nil if the case does not check them.
	Asks *[]string `yaml:"asks"`
	// Legs names every leg of the payment, by its id.
	Legs map[string]legExpectation `yaml:"legs"`
	// Started lists every payment that the flows have started. It is nil if the case does not check them.
	Started *[]startedExpectation `yaml:"started"`
}

// Parse reads a scenario file. An error names the file, and the line or the case.
func Parse(name string, content []byte) (*File, error) {
	f := &File{name: name}
	if err := f.parse(content); err != nil {
		reason, _, _ := strings.Cut(yaml.FormatError(err, false, false), "\n")
		if bytes.ContainsRune(content, '\u00a0') {
			reason += "; the file has no-break spaces, which YAML does not treat as spaces"
		}
		return nil, fmt.Errorf("%s: %s", name, reason)
	}
	return f, nil
}

func (f *File) parse(content []byte) error {
	tree, err := config.ParseYAML(content)
	if err != nil {
		return err
	}
	for _, document := range tree.Docs {
		if document.Body == nil {
			continue
		}
		var d struct {
			Setup setup      `yaml:",inline"`
			Cases []testCase `yaml:"cases"`
		}
		if err := decode(document.Body, &d); err != nil {
			return err
		}
		for _, c := range d.Cases {
			c.Name = cmp.Or(c.Name, fmt.Sprintf("case %d", len(f.cases)+1))
			c.inherit(d.Setup)
			if err := c.validate(); err != nil {
				return fmt.Errorf("case %q: %w", c.Name, err)
			}
			f.cases = append(f.cases, c)
		}
	}
	if len(f.cases) == 0 {
		return errors.New("it has no cases")
	}
	return nil
}

func (c *testCase) inherit(from setup) {
	s, p := &c.Setup, &c.Setup.Payment
	c.ownMocks = sortedKeys(s.Mocks)
	s.Flow, s.Variables, s.Mocks = cmp.Or(s.Flow, from.Flow), merged(from.Variables, s.Variables), merged(from.Mocks, s.Mocks)
	s.Settings, s.AllowNulls = cmp.Or(s.Settings, from.Settings), cmp.Or(s.AllowNulls, from.AllowNulls)
	s.Users = merged(from.Users, s.Users)
	usual := paymentSpec{Payer: defaultPayer, Payee: defaultPayee}
	if s.Settings == "" {
		usual.Tenant, usual.PayeeTenant = payerTenant, payeeTenant
	}
	*p = p.over(from.Payment).over(usual)
	tenants := defaultTenants()
	for _, layer := range []map[string]tenantSpec{from.Tenants, s.Tenants} {
		for id, t := range layer {
			tenants[id] = t.over(tenants[id])
		}
	}
	s.Tenants = tenants
	if c.Expect != nil {
		c.Steps = append(c.Steps, step{Expect: c.Expect})
	}
}

// The parties of `payhub dev`.
const (
	defaultPayer = "MSISDN:27710101999"
	defaultPayee = "MSISDN:27713803912"
	payerTenant  = "greenbank"
	payeeTenant  = "bluebank"
)

func defaultTenants() map[string]tenantSpec {
	return map[string]tenantSpec{
		payerTenant: {Accounts: map[string]accountSpec{"green-1": {Balance: "1000 USD", Alias: defaultPayer, Holder: "Grace Green"}}},
		payeeTenant: {Accounts: map[string]accountSpec{"blue-1": {Balance: "0 USD", Alias: defaultPayee, Holder: "Ben Blue"}}},
	}
}

func (c *testCase) validate() error {
	orders := slices.ContainsFunc(c.Steps, func(s step) bool { return s.Pay != nil || s.Refund != nil || s.Confirm != nil || s.Open != nil })
	if orders && c.Setup.Settings == "" {
		return errors.New("the steps open, pay, refund and confirm need settings")
	}
	for _, id := range sortedKeys(c.Setup.Tenants) {
		if misfit := c.Setup.Tenants[id].misfit; misfit != nil && c.Setup.Settings == "" {
			reason, _, _ := strings.Cut(yaml.FormatError(misfit, false, false), "\n")
			return fmt.Errorf("%s; most of a tenant's keys need settings", reason)
		}
		if h := c.Setup.Tenants[id].Hooks; h != nil && len(h.Payer.Committed)+len(h.Payee.Committed) > 0 && c.Setup.Settings == "" {
			return errors.New("a committed hook needs settings")
		}
	}
	if c.Setup.Payment.Amount == "" && c.Setup.Flow == "" && !orders {
		return errors.New("it starts nothing: set payment.amount, such as 10.50 USD, or flow")
	}
	if !slices.ContainsFunc(c.Steps, func(s step) bool { return s.Expect != nil }) {
		return errors.New("it has no expect")
	}
	for _, name := range sortedKeys(c.Setup.Mocks) {
		if len(c.Setup.Mocks[name]) == 0 {
			return fmt.Errorf("mock %s has no response", name)
		}
		for _, r := range c.Setup.Mocks[name] {
			if err := cmp.Or(r.validate(), c.Setup.validateUser(r)); err != nil {
				return fmt.Errorf("mock %s: %w", name, err)
			}
		}
	}
	for i, s := range c.Steps {
		if err := s.validate(c.Setup); err != nil {
			return fmt.Errorf("step %d: %w", i+1, err)
		}
	}
	return nil
}

func (s step) validate(in setup) error {
	byCaller := count(s.Pay != nil, s.Refund != nil, s.Confirm != nil, s.Open != nil)
	if count(s.Advance != "", s.Publish != nil, s.Decide != "", s.Cancel, s.Expect != nil)+byCaller+len(s.Respond) != 1 {
		return errors.New("it must have exactly one of advance, publish, respond (to one job), decide, cancel, " +
			"open, pay, refund, confirm and expect")
	}
	if !slices.Contains([]contract.Decision{"", contract.DecideDone, contract.DecideRejected, contract.DecideRetry}, s.Decide) {
		return fmt.Errorf("decide %q must be done, rejected or retry", s.Decide)
	}
	if slices.ContainsFunc(s.Pay, func(p payStep) bool { return p.Times != nil && (*p.Times < 1 || *p.Times > maxTimes) }) {
		return fmt.Errorf("pay: times must be 1 to %d", maxTimes)
	}
	for _, r := range s.Respond {
		return cmp.Or(r.validate(), in.validateUser(r))
	}
	if s.Expect != nil && s.Expect.empty() {
		return errors.New("expect is empty")
	}
	return nil
}

func (e *expectation) empty() bool {
	listed := len(e.Legs) + len(e.Balances) + len(e.Held) + len(e.Variables) + len(e.Visited) + len(e.NotVisited)
	return listed == 0 && e.Started == nil && e.Payments == nil && e.Asks == nil && e.State+e.Code+e.Fee+e.Incident == ""
}

func (r response) validate() error {
	if count(r.Complete != nil, r.Response != nil, r.Error != "", r.Fail != "", r.Reject != "", r.Fault != "") != 1 {
		return errors.New("a response must have exactly one of complete, response, error, fail, reject and fault; " +
			"write complete: {} for no variables")
	}
	if r.Sent != "" && r.Response == nil {
		return errors.New("sent needs a response, because only then is a request made")
	}
	faults := []string{faultTimeout, faultLostRequest, faultLostResponse, faultUnreachable, faultPending, faultUnconfirmed, faultNone}
	if r.Fault != "" && !slices.Contains(faults, r.Fault) {
		return fmt.Errorf("fault %q must be one of %s", r.Fault, strings.Join(faults, ", "))
	}
	return nil
}

func count(conditions ...bool) int {
	return len(slices.DeleteFunc(conditions, func(holds bool) bool { return !holds }))
}
