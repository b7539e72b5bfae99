package ams

import (
	"cmp"
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/shape"
)

// terms are the parts that count of the bodies of POST /quotes and POST /transfers (FSPIOP).
type terms struct {
	Payee  fspiopParty  `json:"payee"`
	Amount shape.Amount `json:"amount"`
}

type fspiopParty struct {
	PartyIDInfo fspiopID `json:"partyIdInfo"`
}

// fspiopID is a party's identifier in FSPIOP's names, which differ from the channel's in the last one.
type fspiopID struct {
	Type  string `json:"partyIdType"`
	ID    string `json:"partyIdentifier"`
	SubID string `json:"partySubIdOrType,omitempty"`
	FSP   string `json:"fspId,omitempty"`
}

func (p fspiopParty) party() contract.Party {
	return contract.Party{Type: p.PartyIDInfo.Type, ID: p.PartyIDInfo.ID, SubID: p.PartyIDInfo.SubID, FSP: p.PartyIDInfo.FSP}
}

// credit is what the jobs read that put money on a payee's account.
type credit struct {
	shape.Payment
	QuoteRequest    shape.Text[terms]          `json:"quoteSwitchRequest"`
	TransferRequest shape.Text[terms]          `json:"switchTransferRequest"`
	AccountNumber   string                     `json:"accountNumber"`
	TransferID      string                     `json:"incomingTransferId"`
	Terms           shape.Text[contract.Terms] `json:"terms"` // of our quote
}

// key is that of the credit. A scheme settles transfers, of which a payer may send several for one transaction.
func (c credit) key() string {
	return contract.Key(cmp.Or(c.TransferID, c.TransactionID), contract.OpCredit)
}

// misled says that a transfer is for somebody else than the quote: it finds the flow by its transaction, which may have several quotes.
func (c credit) misled() bool {
	named, quoted := c.To(), c.to()
	named.FSP = quoted.FSP
	return c.TransferID != "" && named.ID != "" && named != quoted
}

// asked is the amount that was quoted and the one that is now to be credited; they must agree.
func (c credit) asked() (quoted, sum contract.Amount) {
	quoted = cmp.Or(c.Terms.Value.TransferAmount, c.QuoteRequest.Value.Amount.Amount)
	if sum = c.TransferRequest.Value.Amount.Amount; sum.Value == "" {
		sum = quoted
	}
	if sum.Value == "" {
		sum = c.Sum()
	}
	if quoted.Value == "" {
		quoted = sum
	}
	return quoted, sum
}

// to is who is paid.
func (c credit) to() contract.Party {
	if p := c.QuoteRequest.Value.Payee.party(); p.ID != "" {
		return p
	}
	return c.To()
}

// creditor makes the handler of a job that credits. tenant says whose customer is paid, number which account if the flow knows;
// last that the flow does no more: the payer's side is then that of whoever ordered the deposit.
func creditor(jobType string, systems jobs.Systems, tenant, number func(credit) string, last bool) sdk.Handler {
	return crediting(jobType, shape.VarCreateFailed, systems, tenant, number, last)
}

// crediting is creditor for a flow that tests another flag.
func crediting(jobType, flag string, systems jobs.Systems, tenant, number func(credit) string, last bool) sdk.Handler {
	return movement[credit]{
		jobType: jobType, operation: contract.OpCredit,
		of: func(c credit) (string, string) { return tenant(c), c.key() },
		do: func(ctx context.Context, system ams.System, c credit) ams.Outcome[ams.Receipt] {
			quoted, asked := c.asked()
			sum, err := shape.Money(asked)
			if err != nil {
				return ams.Rejected[ams.Receipt](ams.CodeInvalidRequest, "%s", err)
			}
			if promised, err := shape.Money(quoted); err != nil || promised != sum {
				return ams.Rejected[ams.Receipt](ams.CodeInvalidRequest, "the transfer is not of the amount that was quoted")
			}
			if c.misled() {
				return ams.Rejected[ams.Receipt](ams.CodeInvalidRequest, "the transfer is not for the payee that was quoted")
			}
			return then(account(ctx, system, number(c), c.to()), func(payee ams.Account) ams.Outcome[ams.Receipt] {
				if _, loan := payee.Loan(); loan && !system.Capabilities().Loans {
					return ams.Rejected[ams.Receipt](ams.CodeUnsupported, "the payee's account is a loan, and loan repayments cannot be refunded here")
				}
				return system.Credit(ctx, ams.CreditRequest{Reference: ams.Reference(c.key()), Account: payee, Amount: sum})
			})
		},
		answer: func(c credit, result contract.Result) shape.Variables {
			answer := failed(flag, result, shape.PayeeSide)
			answer[contract.VarCredit] = result
			switch {
			case last && result.Outcome == contract.Done:
				answer[contract.VarBook] = contract.Result{Outcome: contract.Done, Source: contract.ChannelPeer}
			case last && result.Outcome == contract.Rejected:
				answer[contract.VarRelease] = contract.Result{Outcome: contract.Done, Source: contract.ChannelPeer}
			}
			if result.Outcome == contract.Done {
				answer[shape.VarTransferCode] = c.key()
				answer["fineractResponseBody"] = shape.TextOf(transferResponse{c.key(), "CREATE", result.Reference})
			}
			return answer
		},
	}.handler(systems)
}

// payeeTenant is the institution of whom is paid, in flows that may run at the payer's.
func payeeTenant(c credit) string {
	if c.PayeeTenant != "" {
		return c.PayeeTenant
	}
	return c.Tenant
}
