package phee

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/ams"
	"github.com/payhub/payhub/internal/phee/channel"
	"github.com/payhub/payhub/internal/phee/gsma"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/mock"
	"github.com/payhub/payhub/internal/phee/mojaloop"
	"github.com/payhub/payhub/internal/phee/mpesa"
	"github.com/payhub/payhub/internal/phee/sendings"
	"github.com/payhub/payhub/internal/phee/shape"
)

// Parts is what the workers work with. Tenants, Systems and Inbox are needed; without the rest its jobs are not served.
type Parts struct {
	Tenants []string          // the names that job types end with
	Systems jobs.Systems      // account systems
	Inbox   shape.Inbox       // where messages go
	Scheme  mojaloop.Scheme   // the Mojaloop scheme; nil is none
	Inbound *mojaloop.Inbound // what turns the scheme's answers into messages; needed with Scheme
	Confirm mojaloop.Confirm  // asks payers; nil accepts what the channel sent
	Outcome ams.Became        // waits for the scheme's final response, or is None for a payment that went another way; nil asks Scheme

	Providers gsma.Providers  // mobile money providers; nil is none
	MPESA     mpesa.Providers // M-PESA; nil is none
	Engine    sendings.Engine // keeps what was sent to them; needed with either

	Mocks bool       // serve the jobs of the mock connector too: for demos, never where money is
	Fails mock.Fails // which of them fail; nil is none
}

// Handlers serves every job type that the parts allow.
func Handlers(p Parts) []sdk.Handler {
	handlers := p.Shared()
	for _, t := range p.Tenants {
		handlers = append(handlers, p.OfTenant(t)...)
	}
	return handlers
}

// Shared serves the job types that all tenants share. Its handlers have the health checks of all tenants.
func (p Parts) Shared() []sdk.Handler {
	handlers := []sdk.Handler{
		ams.BlockFunds(p.Systems), ams.BookFunds(p.Systems), ams.ReleaseBlock(p.Systems, p.became()),
		channel.SendSuccess(), channel.SendError(), channel.SendUnknown(), channel.NotifyOperator(), channel.NotifyAMSFailure(),
		channel.SendFineractFailure(), channel.SendConfirmation(), channel.SendFailure(), channel.SendTimeout(),
		channel.SendPayeeSuccess(p.Inbox), channel.SendPayeeFailure(p.Inbox), channel.Validate(), channel.SendCallback(),
		ams.AccountLookup(p.Systems, p.Inbox), ams.TransferValidation("transfer-validation", p.Systems), ams.TransferSettlement("transfer-settlement", p.Systems),
		ams.TransferValidation("transfer-validation-paygops", p.Systems), ams.TransferSettlement("transfer-settlement-paygops", p.Systems),
	}
	handlers = append(handlers, p.mocks()...)
	if p.Providers != nil {
		c := p.GSMA()
		handlers = append(handlers, gsma.CheckAccountStatus(c), gsma.InitiateTransfer(c), gsma.TransactionState(c),
			gsma.InitiatePayeeDeposit(c), gsma.InitiateIntTransfer(c))
	}
	if p.MPESA != nil {
		c := p.Collector()
		handlers = append(handlers, mpesa.InitTransfer(c), mpesa.GetTransactionStatus(c), mpesa.DeleteWorkflowInstanceKey())
	}
	return p.withReads(handlers)
}

// OfTenant serves the job types that end with a tenant's name.
func (p Parts) OfTenant(t string) []sdk.Handler {
	handlers := []sdk.Handler{
		ams.PartyLookupLocal(t, p.Systems), ams.PayerLocalQuote(t, p.Systems), ams.PayeeQuote(t, p.Systems, p.refuseQuote()),
		ams.PayeeCommitTransfer(t, p.Systems), ams.PayeeDepositTransfer(t, p.Systems), ams.PayeeLoanTransfer(t, p.Systems),
		ams.InteropPartyRegistration(t, p.Systems), ams.AccountIdentifier(t),
	}
	if p.Scheme == nil {
		return handlers
	}
	return append(handlers,
		mojaloop.PartyLookupRequest(t, p.Scheme, p.Inbound), mojaloop.PartyLookupLocalResponse(t, p.Scheme),
		mojaloop.Quote(t, p.Scheme, p.Inbound), mojaloop.PayeeQuoteResponse(t, p.Scheme),
		mojaloop.SendTransferRequest(t, p.Scheme, p.Inbound), mojaloop.PayeeTransferResponseWith(t, p.Scheme, p.status),
		mojaloop.PayerRequestConfirm(t, p.Inbound, p.Confirm), mojaloop.TransactionRequestWorker(t, p.Scheme, p.Inbound),
		mojaloop.SendTransactionStateResponse(t, p.Scheme), mojaloop.PartyRegistrationOracle(t, p.Scheme))
}

// withReads gives handlers the health checks of what the tenants' jobs call.
func (p Parts) withReads(handlers []sdk.Handler) []sdk.Handler {
	checks := jobs.Reads(p.Systems, p.Tenants...)
	for _, t := range p.Tenants {
		if p.Providers != nil {
			if provider, has := p.Providers(t); has {
				checks = append(checks, sdk.Reads("mobile money provider of "+t, provider.Health))
			}
		}
		if p.MPESA != nil {
			if provider, has := p.MPESA(t); has {
				checks = append(checks, sdk.Reads("M-PESA of "+t, provider.Health))
			}
		}
	}
	for i, h := range handlers {
		handlers[i] = h.With(checks...)
	}
	return handlers
}

// mocks serves the jobs of the mock connector, where they are wanted.
func (p Parts) mocks() []sdk.Handler {
	if !p.Mocks {
		return nil
	}
	return []sdk.Handler{
		mock.PayeeLookup(p.Fails), mock.PayeeAccountStatus(p.Fails), mock.PayerBlockFunds(p.Fails), mock.BookFunds(p.Fails),
		mock.ReleaseBlock(p.Fails), mock.PayerReleaseBlock(p.Fails), mock.InitiateTransfer(p.Inbox, p.Fails), mock.GetStatus(p.Inbox, p.Fails),
		mock.TransferValidation(p.Fails), mock.TransferClearing(p.Fails),
	}
}

// GSMA is the connector of mobile money providers: its Take takes their callbacks.
func (p Parts) GSMA() gsma.Connector {
	return gsma.Connector{Providers: p.Providers, Engine: p.Engine, Inbox: p.Inbox}
}

// Collector is the connector of M-PESA: its Take takes the callbacks.
func (p Parts) Collector() mpesa.Connector {
	return mpesa.Connector{Providers: p.MPESA, Engine: p.Engine, Inbox: p.Inbox}
}

// became asks whoever carried a transfer what became of it.
func (p Parts) became() ams.Became {
	return func(ctx context.Context, tenant, transactionID string) contract.Result {
		if p.Outcome != nil {
			if outcome := p.Outcome(ctx, tenant, transactionID); outcome.Outcome != contract.None {
				return outcome
			}
		}
		if p.Providers != nil {
			if _, has := p.Providers(tenant); has {
				if said := p.GSMA().Became(ctx, tenant, transactionID); said.Outcome != contract.None || p.Scheme == nil {
					return said
				}
			}
		}
		if p.Scheme != nil {
			return p.Scheme.AskTransfer(ctx, tenant, transactionID)
		}
		return contract.Result{Outcome: contract.Unknown, Reason: "there is no scheme or provider to query for the transfer's outcome"}
	}
}

func (p Parts) status(ctx context.Context, r contract.StatusRequest) contract.Result {
	result, _ := jobs.Became(ctx, p.Systems, r)
	return result
}

// refuseQuote tells the scheme that there is no quote.
func (p Parts) refuseQuote() ams.RefuseQuote {
	if p.Scheme == nil {
		return nil
	}
	return func(ctx context.Context, tenant, version string, request shape.Raw, e shape.ErrorInformation) error {
		_, err := p.Scheme.AnswerQuote(ctx, mojaloop.QuoteAnswer{Tenant: tenant, Version: version, Request: request, Error: &e})
		return err
	}
}
