package iso20022

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/iso20022/internal/message"
	"github.com/payhub/payhub/connectors/rail/iso20022/internal/pgp"
	"github.com/payhub/payhub/connectors/rail/iso20022/internal/transport"
	"github.com/payhub/payhub/flows/contract"
)

// portal is the rail of a bank whose files operators carry. It is a [rail.FileExchanger].
type portal struct {
	writer
	reader message.Reader
	rules  rail.SubmissionRules
}

// connected is the rail of a bank that payhub reaches itself. It is also a [rail.Mailbox] and a [rail.StatementReader].
type connected struct {
	portal
	transport transport.Transport
	address   string
	statement bool
	now       func() time.Time

	indexing sync.Mutex
	// index has the statements in each of the bank's files, without their movements.
	index map[string]indexed
}

// New validates the settings. It sends no request.
func New(s Settings, o Options) (rail.Rail, error) {
	rules, err := s.submissionRules()
	if err != nil {
		return nil, err
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	files, err := s.writer(o.Now)
	if err != nil {
		return nil, err
	}
	debtor := files.debtor
	carrier, err := s.transport(o)
	if err != nil {
		return nil, err
	}
	account := strings.ReplaceAll(cmp.Or(s.Account.StatementID, debtor.Account.ID), " ", "")
	p := portal{files, message.Reader{Account: account, Currency: debtor.Currency, RejectionCodes: s.RejectionCodes}, rules}
	p.reader.Open = files.keys.Open
	if carrier == nil {
		return &p, nil
	}
	return &connected{portal: p, transport: carrier, address: cmp.Or(s.SFTP.Address, s.HTTPS.URL), statement: s.Statement, now: o.Now}, nil
}

// Capabilities implements rail.Rail. A bank's references are unique only within one account, so the issuer includes it.
func (p *portal) Capabilities(context.Context) (rail.Capabilities, error) {
	rules, issuer := p.rules, "iso20022:"+p.debtor.Account.ID
	if p.debtor.Account.Type != message.TypeIBAN {
		issuer += "@" + p.debtor.BankCode
	}
	return rail.Capabilities{
		Operations: []rail.Kind{rail.Payout}, Submissions: &rules, NoQuery: true, NeverNone: true, Issuer: issuer,
		BankCodes: cmp.Or(p.debtor.ClearingSystem, "BIC"), Requires: map[rail.Kind][]rail.Field{rail.Payout: {rail.FieldName}},
	}, nil
}

// Identity implements rail.Identifier.
func (p *portal) Identity() (address, account string) { return "portal", p.debtor.Account.ID }

// StatementAccount returns what the bank's statements call the account.
func (p *portal) StatementAccount() string { return p.reader.Account }

// Rules implements rail.RuleDeclarer.
func (p *portal) Rules(context.Context) (rail.Rules, error) {
	return rail.Rules{rail.Payout: p.debtor.Rule()}, nil
}

// FindParty implements rail.PartyFinder. It finds no name, and rejects an account that would make the bank reject a whole file.
func (p *portal) FindParty(ctx context.Context, party contract.Party) (string, rail.Result) {
	if err := p.debtor.CheckAccount(party, rail.BankCodeOf(ctx)); err != nil {
		return "", rail.Result{State: rail.Rejected, Code: contract.CodePartyNotFound, Reason: err.Error()}
	}
	return "", rail.Result{State: rail.Done}
}

// Send implements rail.Rail. payhub never calls it.
func (p *portal) Send(context.Context, rail.Operation) rail.Result {
	return rail.Result{State: rail.Rejected, Code: contract.CodeUnsupported, Reason: "the bank takes payouts only in submissions"}
}

// Query implements rail.Rail.
func (p *portal) Query(context.Context, rail.Operation) rail.Result {
	return rail.Result{Reason: "the bank has no status query"}
}

// Submit implements rail.Submitter. payhub never calls it.
func (p *portal) Submit(context.Context, rail.Submission) rail.SubmissionResult {
	return rail.SubmissionResult{Result: rail.Result{State: rail.NotSent, Reason: "an operator takes the file to the bank's portal"}}
}

// QuerySubmission implements rail.Submitter.
func (p *portal) QuerySubmission(ctx context.Context, _ rail.Submission) rail.SubmissionResult {
	return rail.SubmissionResult{Result: p.Query(ctx, rail.Operation{})}
}

// WriteFile implements rail.FileExchanger.
func (p *portal) WriteFile(s rail.Submission) (rail.File, error) {
	file, _, err := p.write(s)
	return file, err
}

// Preview implements rail.Previewer.
func (p *portal) Preview(payout rail.Operation) rail.Preview { return p.debtor.Preview(payout) }

// ReadFile implements rail.FileExchanger.
func (p *portal) ReadFile(file rail.File) ([]rail.Response, error) {
	content, err := p.reader.Read(file.Content)
	return content.Responses, err
}

// UnusableKeys implements rail.KeyChecker.
func (p *portal) UnusableKeys(at time.Time) []rail.KeyUse { return p.keys.Unusable(at) }

// Decrypt implements rail.Decrypter. A plain file needs no signature, because it may be an export from the bank's portal.
func (p *portal) Decrypt(file []byte) ([]byte, error) {
	if !pgp.IsMessage(file) {
		return file, nil
	}
	return p.keys.Open(file)
}

// Capabilities implements rail.Rail.
func (c *connected) Capabilities(ctx context.Context) (rail.Capabilities, error) {
	can, err := c.portal.Capabilities(ctx)
	can.Statement = c.statement
	return can, err
}

// Identity implements rail.Identifier.
func (c *connected) Identity() (address, account string) { return c.address, c.debtor.Account.ID }

// Submit implements rail.Submitter.
func (c *connected) Submit(ctx context.Context, s rail.Submission) rail.SubmissionResult {
	file, state, err := c.write(s)
	if err != nil {
		return rail.SubmissionResult{Result: rail.Result{State: state, Code: contract.CodeInvalidRequest, Reason: err.Error()}}
	}
	uploaded, body := c.transport.Upload(ctx, file)
	result := rail.SubmissionResult{Result: uploaded}
	responses, _ := c.ReadFile(rail.File{Content: body}) // Most banks return no status report at once.
	if i := slices.IndexFunc(responses, func(r rail.Response) bool { return r.Submission == s.ID }); i >= 0 {
		result = responses[i].SubmissionResult
	}
	if result.Result.State == rail.Pending {
		// The statement of the execution date may come only on the next banking day.
		result.Result.ExpectedBy = c.rules.Calendar.EndOfBankingDay(c.now(), 1)
	}
	return result
}

// ListFiles implements rail.Mailbox.
func (c *connected) ListFiles(ctx context.Context) ([]string, error) { return c.transport.List(ctx) }

// FetchFile implements rail.Mailbox.
func (c *connected) FetchFile(ctx context.Context, name string) (rail.File, error) {
	return c.transport.Fetch(ctx, name)
}

// Close implements io.Closer.
func (c *connected) Close() error { return c.transport.Close() }
