package fineract

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/plaintext"
	"github.com/payhub/payhub/internal/wire"
)

// The actions and roles of transfers.
const (
	actionPrepare = "PREPARE"
	actionCreate  = "CREATE"
	actionRelease = "RELEASE"
	rolePayer     = "PAYER"
	rolePayee     = "PAYEE"
)

// step is one transfer command.
type step struct {
	action, role string
	code         string // the transfer code
	move         guard.Move
	// fee is what is held beside the move's amount, in minor units.
	fee int64
	// halfway says that an earlier step of the move has had its effect, so that no refusal of this one is the last word.
	halfway bool
}

// steps are what a move takes. A credit is undone by a hold and its booking, so that what has been spent is refused.
func steps(m guard.Move) []step {
	own, target := transferCode(m.Reference), transferCode(m.Target)
	switch {
	case m.Operation == ams.OperationHold:
		return []step{{action: actionPrepare, role: rolePayer, code: own, move: m}}
	case m.Operation == ams.OperationBook:
		return []step{{action: actionCreate, role: rolePayer, code: target, move: m}}
	case m.Operation == ams.OperationRelease:
		return []step{{action: actionRelease, role: rolePayer, code: target, move: m}}
	case m.Operation == ams.OperationCredit || m.TargetOperation == ams.OperationBook:
		return []step{{action: actionCreate, role: rolePayee, code: own, move: m}}
	default:
		return []step{
			{action: actionPrepare, role: rolePayer, code: own, move: m},
			{action: actionCreate, role: rolePayer, code: own, move: m, halfway: true},
		}
	}
}

// namespace makes our ids of version 5 unlike everybody else's.
var namespace = uuid.MustParse("6f0c6d2e-52b5-5e2a-9c0c-6ae6d6b3b1a4")

// mostReceipt is how long a receipt number may be in Fineract's database.
const mostReceipt = 50

// transferCode is the code of a transfer: the reference itself where it fits, so that people find it in Fineract and holds can be
// listed; otherwise an id made of it.
func transferCode(reference ams.Reference) string {
	if len(reference) <= mostReceipt && strings.IndexFunc(string(reference), func(r rune) bool { return r <= ' ' || r > '~' }) < 0 {
		return string(reference)
	}
	return uuid.NewSHA1(namespace, []byte(reference)).String()
}

// key is the Idempotency-Key of a step. Fineract keeps keys per action and entity for all accounts, so it is made of everything.
func (s step) key(tenant string, again int) string {
	return uuid.NewSHA1(namespace, fmt.Appendf(nil, "%s|%s|%s|%s|%s|%d|%d", tenant, s.action, s.role, s.move.Operation, s.move.Reference, s.move.Attempt, again)).String()
}

// A note is the operation and its reference, and then the payment's description if it has one.
const (
	descriptionSeparator = " / "
	maxDescription       = 60
)

// remark is the note that a transfer carries, for those who read the books.
func remark(m guard.Move) string {
	note := string(m.Operation) + " " + string(m.Reference)
	if m.Description == "" || m.Operation == ams.OperationHold { // a hold's note is read back as its reference
		return note
	}
	return note + descriptionSeparator + m.Description
}

// maxCheckNumber is the length of that field of a payment's details.
const maxCheckNumber = 50

// withProviderReceipt adds the provider's receipt to a posting as its cheque number. The receipt number is payhub's own reference.
func withProviderReceipt(body map[string]any, m guard.Move) map[string]any {
	if m.ProviderReceipt != "" {
		body["checkNumber"] = fmt.Sprintf("%.*s", maxCheckNumber, m.ProviderReceipt)
	}
	return body
}

// ourRemark finds a remark in the note of a transaction, which Fineract puts the name of its type before and a blank behind.
var ourRemark = regexp.MustCompile(`(?:^| )(book|credit|reverse|transfer) (\S.*?) *$`)

func remarked(note string) (ams.Operation, ams.Reference) {
	note, _, _ = strings.Cut(note, descriptionSeparator)
	found := ourRemark.FindStringSubmatch(note)
	if found == nil {
		return "", ""
	}
	return ams.Operation(found[1]), ams.Reference(found[2])
}

// amountBody is an amount in a request.
type amountBody struct {
	Amount   json.Number `json:"amount"`
	Currency string      `json:"currency"`
}

func body(a money.Amount) amountBody {
	return amountBody{Amount: json.Number(a.Decimal()), Currency: string(a.Currency)}
}

func (s step) body() map[string]any {
	initiator := map[string]string{"scenario": "TRANSFER", "initiator": s.role, "initiatorType": "CONSUMER"}
	fields := map[string]any{
		"transactionCode": s.code, "transferCode": s.code, "accountId": s.move.Account, "amount": body(s.move.Amount),
		"transactionRole": s.role, "transactionType": initiator, "note": remark(s.move),
	}
	if s.fee > 0 {
		fields["fspFee"] = body(money.Amount{Minor: s.fee, Currency: s.move.Amount.Currency})
	}
	return fields
}

// Do carries a move out.
func (c *core) Do(ctx context.Context, m guard.Move) ams.Outcome[time.Time] {
	// The receipt is in the note too, because the interoperation API has no other field for it.
	m.ProviderReceipt = ams.ProviderReceiptOf(ctx).Number
	m.Description = plaintext.Of(strings.TrimSpace(m.ProviderReceipt+" "+ams.InstructionOf(ctx).Description), maxDescription)
	if m.Operation == ams.OperationTransfer {
		return c.transferAll(ctx, m)
	}
	if number, is := m.Account.Loan(); is {
		return c.moveLoan(ctx, number, m)
	}
	if _, is := ledgerID(m.Account); is {
		return c.moveLedger(ctx, m)
	}
	r, accounts := c.route(ctx, m, m.Account), []ams.Account{m.Account}
	if r.PaymentType != 0 {
		return c.post(ctx, m, r)
	}
	if _, is := numbered(m.Account, idPrefix); is {
		return withoutExternalID[time.Time](m.Account)
	}
	switch m.Operation { // validation reads only, so it does not wait for the account
	case ams.OperationCredit:
		return then(c.resolve(ctx, r, m.Account, m.Amount), func(route) ams.Outcome[time.Time] {
			return c.confirmReplay(ctx, m, c.locked(ctx, accounts, func() ams.Outcome[time.Time] { return c.transfer(ctx, m) }))
		})
	case ams.OperationHold:
		return then(c.fee(ctx, steps(m)[0]), func(q quoted) ams.Outcome[time.Time] {
			return c.confirmReplay(ctx, m, c.locked(ctx, accounts, func() ams.Outcome[time.Time] { return c.hold(ctx, m, q) }))
		})
	case ams.OperationReverse:
		return c.locked(ctx, accounts, func() ams.Outcome[time.Time] { return c.reverse(ctx, m, r) })
	}
	return c.confirmReplay(ctx, m, c.locked(ctx, accounts, func() ams.Outcome[time.Time] { return c.transfer(ctx, m) }))
}

// transfer takes the steps of a move with the fee that was noted for it.
func (c *core) transfer(ctx context.Context, m guard.Move) ams.Outcome[time.Time] {
	return then(c.fee(ctx, steps(m)[0]), func(q quoted) ams.Outcome[time.Time] { return c.take(ctx, steps(m), q.Fee) })
}

// take takes the steps of a move, one after the other.
func (c *core) take(ctx context.Context, all []step, fee int64) (outcome ams.Outcome[time.Time]) {
	for _, s := range all {
		s.fee = fee
		sent := c.command(ctx, s, "/interoperation/transfers?action="+s.action, s.body())
		outcome = then(sent, func(reply wire.Reply) ams.Outcome[time.Time] { return c.judge(ctx, s, reply) })
		if _, no := outcome.Rejection(); no && s.halfway {
			return ams.Unknown[time.Time](outcome.Err()) // half of it is done: it is gone on with later
		}
		if outcome.Kind() == ams.KindRejected && s.action == actionPrepare {
			if err := c.releaseAbandoned(ctx, s); err != nil {
				return ams.Unknown[time.Time](errors.Join(outcome.Err(), err))
			}
		}
		if outcome.Kind() != ams.KindDone {
			return outcome
		}
	}
	return outcome
}

// releaseAbandoned makes the rejection of a PREPARE true. The command may have been executed under an earlier key, and Fineract
// checks the funds before the transfer code: it then rejects the repeat for the very money that is held.
func (c *core) releaseAbandoned(ctx context.Context, s step) error {
	if key, err := c.currentKey(ctx, s); key == 0 || err != nil {
		return err
	}
	s.action = actionRelease
	if released := c.take(ctx, []step{s}, 0); released.Kind() != ams.KindRejected {
		return released.Err()
	}
	return nil
}

// judge says what an answer to a command means.
func (c *core) judge(ctx context.Context, s step, reply wire.Reply) ams.Outcome[time.Time] {
	told := fmt.Errorf("fineract returned %d to %s: %s", reply.Status, s.action, reason(reply))
	switch {
	case reply.Status == http.StatusOK:
		return accepted(s, reply)
	case reply.Status == http.StatusUnauthorized:
		return ams.NotSent[time.Time](fmt.Errorf("%w (check user, password or token, and the tenant %q)", told, c.options.Tenant))
	case has(reply, codeOnHold, codeCommitted) || s.action == actionRelease && has(reply, codeMissing):
		return c.repeated(ctx, s, told)
	}
	if no, definite := c.refusalOn(ctx, s.move.Account, reply); definite {
		return ams.Rejected[time.Time](no.Code, "%s", no.Reason)
	}
	if forbidden(reply) {
		return ams.NotSent[time.Time](fmt.Errorf("%w (the user needs the permissions PREPARE, CREATE and RELEASE on INTERTRANSFER)", told))
	}
	return ams.Unknown[time.Time](told)
}

// refusalOn is refusal that tells an account that is closed from one that is blocked: Fineract has one code for both.
func (c *core) refusalOn(ctx context.Context, id ams.Account, reply wire.Reply) (no ams.Rejection, definite bool) {
	if no, definite = refusal(reply); definite && has(reply, codeNotAllowed) {
		if s, known := c.savings(ctx, id).Value(); known && !s.Status.Active {
			no.Code = ams.CodeAccountClosed
		}
	}
	return no, definite
}

// accepted reads the answer to a command that was taken. A command under maker-checker is answered with success as well, and has
// no state: it waits for somebody.
func accepted(s step, reply wire.Reply) ams.Outcome[time.Time] {
	var answer struct {
		State     string `json:"state"`
		Code      string `json:"transferCode"`
		Completed string `json:"completedTimestamp"`
	}
	switch err := json.Unmarshal(reply.Body, &answer); {
	case err != nil:
		return ams.Unknown[time.Time](fmt.Errorf("fineract's response to %s cannot be read: %w", s.action, err))
	case answer.State == "":
		return ams.Unknown[time.Time](errors.New("fineract accepted the command and did not confirm it: it may await an approval (disable maker-checker for INTERTRANSFER)"))
	case answer.Code != s.code:
		return ams.Unknown[time.Time](fmt.Errorf("sent transfer %s, fineract returned %q", s.code, answer.Code))
	case answer.State == "REJECTED":
		return ams.Rejected[time.Time](ams.CodeOther, "fineract returned the state %s", answer.State)
	case answer.State != "ACCEPTED":
		return ams.Unknown[time.Time](fmt.Errorf("fineract returned the unrecognised state %q", answer.State))
	}
	at, err := time.Parse("2006-01-02T15:04:05Z0700", answer.Completed)
	if err != nil {
		at = time.Time{} // without an offset the instant is unknown: the guard's clock then
	}
	return ams.Done(at)
}

// repeated says what it means that the transfer code was known already, or known no more: the books decide.
func (c *core) repeated(ctx context.Context, s step, told error) ams.Outcome[time.Time] {
	if s.action == actionPrepare {
		return ams.Done(time.Time{}) // the books do not show the code of a hold
	}
	return ams.Match(c.rows(ctx, s.move.Account, s.code, money.Amount{}, time.Time{}),
		func(found rows) ams.Outcome[time.Time] {
			switch {
			case s.action == actionCreate && s.role == rolePayer && found.debit.Minor > 0:
				return same(found.debit, s.move.Amount, told)
			case s.action == actionCreate && s.role == rolePayee && found.credit.Minor > 0:
				return same(found.credit, s.move.Amount, told)
			case s.action == actionRelease && found.debit.Minor > 0:
				return ams.Rejected[time.Time](ams.CodeHoldBooked, "%s", told)
			case s.action == actionRelease: // the hold was placed, is not open and was not booked
				return ams.Done(time.Time{})
			default:
				return ams.Unknown[time.Time](fmt.Errorf("%w, and its books have no trace of that", told))
			}
		},
		func(r ams.Rejection) ams.Outcome[time.Time] { return ams.Unknown[time.Time](errors.Join(told, r)) },
		ams.Unknown[time.Time],
		func(cause error) ams.Outcome[time.Time] { return ams.Unknown[time.Time](errors.Join(told, cause)) })
}

// same takes what is in the books for what was asked, when it is of the same amount.
func same(there, asked money.Amount, told error) ams.Outcome[time.Time] {
	if there != asked {
		return ams.Rejected[time.Time](ams.CodeReferenceConflict, "%s; it is of %s, not of %s", told, there, asked)
	}
	return ams.Done(time.Time{})
}
