package iso20022

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/oauth2/clientcredentials"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/iso20022/internal/message"
	"github.com/payhub/payhub/connectors/rail/iso20022/internal/transport"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/oauth"
	"github.com/payhub/payhub/internal/platform/postal"
)

// Settings are the keys of a rail of the kind iso20022. docs/guides/operate/pay-through-a-bank.md describes them.
type Settings struct {
	Account Account `koanf:"account" setting:"public"`
	// Version is pain.001.001.09, the default, or pain.001.001.03.
	Version string `koanf:"version" setting:"public"`
	// CharacterSet is unicode, the default, or sepa.
	CharacterSet string `koanf:"characterSet" setting:"public"`
	// ServiceLevel and CategoryPurpose are codes for each file, such as SEPA and SALA.
	ServiceLevel    string `koanf:"serviceLevel" setting:"public"`
	CategoryPurpose string `koanf:"categoryPurpose" setting:"public"`
	// ClearingSystem names the list that bank codes come from, such as GBDSC. Without it they are BICs.
	ClearingSystem string `koanf:"clearingSystem" setting:"public"`
	// RejectionCodes are the bank's further reasons that never mean a duplicate. "none" stands for a rejection without a reason.
	RejectionCodes []string `koanf:"rejectionCodes" setting:"public"`

	File File `koanf:"file" setting:"public"`
	PGP  PGP  `koanf:"pgp"`

	Calendar Calendar `koanf:"calendar" setting:"public"`
	// MaxSize is the most payouts in one file.
	MaxSize int `koanf:"maxSize" setting:"public"`
	// DropsDuplicates says that the bank never executes a MsgId twice, so that payhub may repeat an upload whose outcome is unknown.
	DropsDuplicates bool `koanf:"dropsDuplicates"`
	// Statement says that the bank delivers a camt.053 for each banking day.
	Statement bool `koanf:"statement"`

	// Exactly one of SFTP, HTTPS and Portal is set. With Portal, operators carry the files.
	SFTP   SFTP  `koanf:"sftp"`
	HTTPS  HTTPS `koanf:"https"`
	Portal bool  `koanf:"portal"`
}

// Account is the tenant's account at the bank. It has an IBAN or a Number.
type Account struct {
	Name     string `koanf:"name"`
	IBAN     string `koanf:"iban"`
	Number   string `koanf:"number"`
	BankCode string `koanf:"bankCode"`
	Currency string `koanf:"currency"`
	// CustomerID is what the bank calls the tenant as the initiating party, if it wants that.
	CustomerID string `koanf:"customerId"`
	// The others describe that id. CustomerIDScheme is a code such as BANK, and CustomerIDProprietaryScheme is the bank's own name instead.
	CustomerIDIssuer            string `koanf:"customerIdIssuer"`
	CustomerIDScheme            string `koanf:"customerIdScheme"`
	CustomerIDProprietaryScheme string `koanf:"customerIdProprietaryScheme"`
	// StatementID is what the bank's statements call the account, if that is neither its IBAN nor its Number.
	StatementID string `koanf:"statementId"`
	// Address is the holder's.
	Address Address `koanf:"address"`
}

// Address is a [contract.Address].
type Address struct {
	Street   string `koanf:"street"`
	Building string `koanf:"building"`
	PostCode string `koanf:"postCode"`
	Town     string `koanf:"town"`
	Region   string `koanf:"region"`
	Country  string `koanf:"country"`
}

// Calendar is a [rail.Calendar] with the names of days. Without a Weekend, that is Saturday and Sunday.
type Calendar struct {
	Zone     string   `koanf:"zone"`
	CutOffs  []string `koanf:"cutOffs"`
	Weekend  []string `koanf:"weekend"`
	Holidays []string `koanf:"holidays"`
}

// SFTP is the bank's SFTP server.
type SFTP struct {
	Address        string   `koanf:"address" setting:"host"`
	HostKeys       []string `koanf:"hostKeys" setting:"public"`
	User           string   `koanf:"user" setting:"user"`
	PrivateKey     string   `koanf:"privateKey" setting:"secret"`
	Passphrase     string   `koanf:"passphrase" setting:"secret"`
	Password       string   `koanf:"password" setting:"secret"`
	UploadFolder   string   `koanf:"uploadFolder" setting:"public"`
	DownloadFolder string   `koanf:"downloadFolder" setting:"public"`
	// Pattern selects the files in DownloadFolder, such as *.xml.
	Pattern string `koanf:"pattern" setting:"public"`
	// KeyExchanges replaces the default algorithms, in the order of preference.
	KeyExchanges []string `koanf:"keyExchanges" setting:"public"`
}

// HTTPS is the bank's API for files.
type HTTPS struct {
	URL        string `koanf:"url" setting:"url"`
	UploadPath string `koanf:"uploadPath" setting:"public"`
	ListPath   string `koanf:"listPath" setting:"public"`
	FetchPath  string `koanf:"fetchPath" setting:"public"`
	User       string `koanf:"user" setting:"user"`
	Password   string `koanf:"password" setting:"secret"`
	Token      string `koanf:"token" setting:"secret"`
	OAuth      struct {
		TokenURL     string `koanf:"tokenUrl" setting:"url"`
		ClientID     string `koanf:"clientId" setting:"user"`
		ClientSecret string `koanf:"clientSecret" setting:"secret"`
	} `koanf:"oauth"`
	Scopes []string `koanf:"scopes" setting:"public"`
}

// Options are what a rail needs beside its settings.
type Options struct {
	// HTTP calls the bank, and TokenHTTP its token endpoint. Only HTTPS needs them. Neither may follow redirects.
	HTTP, TokenHTTP *http.Client
	Now             func() time.Time
}

var clearingSystemForm = regexp.MustCompile(`^[A-Z]{5}$`)

func (s Settings) debtor() (message.Debtor, error) {
	a := s.Account
	d := message.Debtor{
		Name: a.Name, Account: contract.Party{Type: message.TypeIBAN, ID: strings.ReplaceAll(a.IBAN, " ", "")}, BankCode: a.BankCode,
		Address: contract.Address(a.Address), Version: cmp.Or(s.Version, message.Version09), ClearingSystem: s.ClearingSystem,
		ServiceLevel: s.ServiceLevel, CategoryPurpose: s.CategoryPurpose, SEPACharacters: s.CharacterSet == "sepa",
		BatchBooking: s.File.BatchBooking, RequiresAddresses: s.File.RequiresAddresses,
	}
	if a.Number != "" {
		d.Account = contract.Party{Type: message.TypeAccount, ID: a.Number}
	}
	isCode := func(text string) bool { return text == "" || message.IsCode(text) }
	switch {
	case strings.TrimSpace(a.Name) == "" || a.Currency == "" || (a.IBAN == "") == (a.Number == ""):
		return d, errors.New("account needs name, currency, and either iban or number")
	case d.Version != message.Version03 && d.Version != message.Version09:
		return d, fmt.Errorf("version must be %s or %s", message.Version09, message.Version03)
	case s.CharacterSet != "" && s.CharacterSet != "unicode" && !d.SEPACharacters:
		return d, errors.New("characterSet must be unicode or sepa")
	case !isCode(s.ServiceLevel) || !isCode(s.CategoryPurpose):
		return d, errors.New("serviceLevel and categoryPurpose must be codes of four capitals, such as SEPA and SALA")
	case s.ClearingSystem != "" && !clearingSystemForm.MatchString(s.ClearingSystem):
		return d, errors.New("clearingSystem must be a code of five capitals, such as GBDSC")
	case s.ServiceLevel == "SEPA" && a.Currency != "EUR":
		return d, errors.New("the serviceLevel SEPA needs an account in EUR")
	}
	if invalid := postal.Check(d.Address); len(invalid) > 0 {
		return d, fmt.Errorf("account.address.%s %s", invalid[0].Part.Name, invalid[0].Problem)
	}
	var err error
	if d.Customer, err = a.customer(); err != nil {
		return d, err
	}
	if d.Currency, err = money.ParseCurrency(a.Currency); err == nil {
		err = d.CheckAccount(d.Account, d.BankCode)
	}
	if err != nil {
		return d, fmt.Errorf("account: %w", err)
	}
	return d, nil
}

func (a Account) customer() (message.Customer, error) {
	const maxLength = 35
	c := message.Customer{
		ID: a.CustomerID, Issuer: a.CustomerIDIssuer, Scheme: a.CustomerIDScheme, ProprietaryScheme: a.CustomerIDProprietaryScheme,
	}
	switch {
	case c.ID == "" && c != message.Customer{}:
		return c, errors.New("the issuer and the scheme of an id need account.customerId")
	case c.Scheme != "" && (!message.IsCode(c.Scheme) || c.ProprietaryScheme != ""):
		return c, errors.New("account.customerIdScheme must be a code of four capitals, such as BANK, and excludes customerIdProprietaryScheme")
	case utf8.RuneCountInString(c.Issuer) > maxLength || utf8.RuneCountInString(c.ProprietaryScheme) > maxLength:
		return c, fmt.Errorf("account.customerIdIssuer and customerIdProprietaryScheme must have at most %d characters", maxLength)
	}
	return c, nil
}

func (s Settings) submissionRules() (rail.SubmissionRules, error) {
	c := s.Calendar
	rules := rail.SubmissionRules{
		MaxSize: s.MaxSize, DropsDuplicates: s.DropsDuplicates, Manual: s.Portal, StoresFile: true,
		Calendar: rail.Calendar{Zone: c.Zone, CutOffs: c.CutOffs, Holidays: c.Holidays},
	}
	if c.Weekend == nil {
		c.Weekend = []string{"Saturday", "Sunday"}
	}
	days := map[string]time.Weekday{}
	for day := time.Sunday; day <= time.Saturday; day++ {
		days[strings.ToLower(day.String())] = day
	}
	for _, name := range c.Weekend {
		day, known := days[strings.ToLower(name)]
		if !known {
			return rules, fmt.Errorf("calendar.weekend has %q, which is no day such as Saturday", name)
		}
		rules.Calendar.Weekend = append(rules.Calendar.Weekend, day)
	}
	return rules, rules.Validate()
}

// transport returns nil for a portal.
func (s Settings) transport(o Options) (transport.Transport, error) {
	hasSFTP, hasHTTPS := s.SFTP.Address != "", s.HTTPS.URL != ""
	switch {
	case hasSFTP && !hasHTTPS && !s.Portal:
		return s.SFTP.open(o)
	case hasHTTPS && !hasSFTP && !s.Portal:
		return s.HTTPS.open(o)
	case hasSFTP || hasHTTPS || !s.Portal:
		return nil, errors.New("set exactly one of sftp.address, https.url and portal")
	case s.Statement:
		return nil, errors.New("statement needs sftp or https: with a portal, give the statement to payhub reconcile")
	}
	return nil, nil
}

func (s SFTP) open(o Options) (transport.Transport, error) {
	login := transport.Login{
		Address: s.Address, User: s.User, Password: s.Password, PrivateKey: s.PrivateKey, Passphrase: s.Passphrase, HostKeys: s.HostKeys,
		KeyExchanges: s.KeyExchanges,
	}
	opened, err := transport.NewSFTP(login, transport.Folders{Upload: s.UploadFolder, Download: s.DownloadFolder, Pattern: s.Pattern}, o.Now)
	if err != nil {
		return nil, fmt.Errorf("sftp: %w", err)
	}
	return opened, nil
}

func (s HTTPS) open(o Options) (transport.Transport, error) {
	opened := &transport.HTTPS{
		Client: o.HTTP, URL: s.URL, UploadPath: s.UploadPath, ListPath: s.ListPath, FetchPath: s.FetchPath,
		User: s.User, Password: s.Password, Token: s.Token,
	}
	if c := s.OAuth; c.TokenURL != "" {
		grant := &clientcredentials.Config{TokenURL: c.TokenURL, ClientID: c.ClientID, ClientSecret: c.ClientSecret, Scopes: s.Scopes}
		opened.Tokens = oauth.NewSource(oauth.ClientCredentials(grant, o.TokenHTTP), o.Now)
	}
	if err := opened.Validate(); err != nil {
		return nil, fmt.Errorf("https: %w", err)
	}
	return opened, nil
}
