package iso20022

import (
	"cmp"
	"errors"
	"regexp"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/iso20022/internal/message"
	"github.com/payhub/payhub/connectors/rail/iso20022/internal/pgp"
)

// File has what a bank wants of each pain.001 beyond its standard.
type File struct {
	// Name has the placeholder {id}, and may have {date} and {time}.
	Name string `koanf:"name"`
	// CreationTime is the form of CreDtTm: utc, the default, utcMillis, offset or local.
	CreationTime string `koanf:"creationTime"`
	// BatchBooking requests one debit for the whole file.
	BatchBooking bool `koanf:"batchBooking"`
	// RequiresAddresses says that every payout needs the parties' addresses, and not only one that crosses a border.
	RequiresAddresses bool `koanf:"requiresAddresses"`
}

// PGP has the OpenPGP keys of the tenant and the bank, each as armored text.
type PGP struct {
	PrivateKey string   `koanf:"privateKey" setting:"secret"`
	Passphrase string   `koanf:"passphrase" setting:"secret"`
	BankKeys   []string `koanf:"bankKeys" setting:"public"`
	// Sign, Encrypt and Armor apply to the files that payhub writes. Verify rejects a file that the bank has not signed.
	// A hub requires Sign and Verify to be written, as true or false.
	Sign    bool `koanf:"sign"`
	Encrypt bool `koanf:"encrypt"`
	Armor   bool `koanf:"armor"`
	Verify  bool `koanf:"verify"`
	// AllowSHA1 accepts files that the bank signs with SHA-1, whose collisions can be computed.
	AllowSHA1 bool `koanf:"allowSha1"`
}

// timeForm returns the form of the creation time. zone is the bank's.
func (f File) timeForm(zone *time.Location) (message.TimeForm, error) {
	form, known := map[string]message.TimeForm{
		"utc":       {Layout: time.RFC3339, Zone: time.UTC},
		"utcMillis": {Layout: "2006-01-02T15:04:05.000Z", Zone: time.UTC},
		"offset":    {Layout: "2006-01-02T15:04:05-07:00", Zone: zone},
		"local":     {Layout: "2006-01-02T15:04:05", Zone: zone},
	}[cmp.Or(f.CreationTime, "utc")]
	if !known {
		return form, errors.New("file.creationTime must be utc, utcMillis, offset or local")
	}
	return form, nil
}

// namer names the files of submissions.
type namer struct {
	pattern string
	zone    *time.Location
}

var namePattern = regexp.MustCompile(`^([A-Za-z0-9]|\{(id|date|time)\})([\w.-]|\{(id|date|time)\}){0,100}$`)

// namer requires the id, because an upload takes a file with the same name and size for an earlier copy.
func (f File) namer(zone *time.Location, isProtected bool) (namer, error) {
	n := namer{cmp.Or(f.Name, "{id}.xml"), zone}
	if f.Name == "" && isProtected {
		n.pattern += pgp.Extension
	}
	if !strings.Contains(n.pattern, "{id}") || !namePattern.MatchString(n.pattern) {
		return n, errors.New("file.name must have {id}, and otherwise only {date}, {time}, letters, digits and . _ -, as in ACME_{date}_{id}.xml")
	}
	return n, nil
}

func (n namer) nameOf(s rail.Submission) string {
	at := s.SealedAt.In(n.zone)
	return strings.NewReplacer("{id}", s.ID, "{date}", at.Format("20060102"), "{time}", at.Format("150405")).Replace(n.pattern)
}

// writer makes the file of a submission.
type writer struct {
	debtor message.Debtor
	namer  namer
	keys   *pgp.Keys
}

func (s Settings) writer(now func() time.Time) (w writer, err error) {
	if w.debtor, err = s.debtor(); err != nil {
		return w, err
	}
	if w.keys, err = pgp.New(pgp.Settings(s.PGP), now); err != nil {
		return w, errors.New("pgp: " + err.Error())
	}
	zone, err := time.LoadLocation(s.Calendar.Zone)
	if err != nil {
		return w, err
	}
	if w.debtor.Created, err = s.File.timeForm(zone); err != nil {
		return w, err
	}
	w.namer, err = s.File.namer(zone, w.keys.Protects())
	return w, err
}

// write returns Done with the file, Rejected if no file can have the members, and NotSent if a key has to be replaced.
func (w writer) write(s rail.Submission) (rail.File, rail.State, error) {
	if s.File != nil {
		return *s.File, rail.Done, nil
	}
	content, err := w.debtor.Write(s)
	if err != nil {
		return rail.File{}, rail.Rejected, err
	}
	file, err := w.keys.Protect(rail.File{Name: w.namer.nameOf(s), MediaType: "application/xml", Content: content})
	if err != nil {
		return rail.File{}, rail.NotSent, err
	}
	return file, rail.Done, nil
}
