package flows_test

import (
	"reflect"

	"github.com/payhub/payhub/flows/contract"
)

// lookedUp is what an account system or a scheme says about a party.
type lookedUp struct {
	contract.LookupResult
	FSP string `json:"fspId"`
}

// mojaloopRequests are the request types of the jobs of a Mojaloop scheme.
func mojaloopRequests() map[string]reflect.Type {
	return map[string]reflect.Type{
		contract.JobPartyRegister: reflect.TypeFor[contract.PartyRequest](), contract.JobPartyRemove: reflect.TypeFor[contract.PartyRemoval](),
		contract.JobPartyHolder: reflect.TypeFor[contract.PartyRequest](), contract.JobPartiesRegister: reflect.TypeFor[contract.PartiesRequest](),
		contract.JobPartyRequest: reflect.TypeFor[contract.PartyRequest](), contract.JobQuoteRequest: reflect.TypeFor[contract.QuoteAsk](),
		contract.JobTransferPrepare: reflect.TypeFor[contract.TransferPrepare](), contract.JobTransferQuery: reflect.TypeFor[contract.TransferQuery](),
		contract.JobPartyAnswer: reflect.TypeFor[contract.PartyReply](), contract.JobQuoteAnswer: reflect.TypeFor[contract.QuoteReply](),
		contract.JobTransferCheck: reflect.TypeFor[contract.TransferCheck](), contract.JobTransferAnswer: reflect.TypeFor[contract.TransferReply](),
		contract.JobRequestAnswer: reflect.TypeFor[contract.RequestReply](), contract.JobErrorAnswer: reflect.TypeFor[contract.ErrorReply](),
		contract.JobBulkAnswer: reflect.TypeFor[contract.BulkStep](), contract.JobBulkQuery: reflect.TypeFor[contract.BulkQuery](),
		contract.JobExchangeAsk: reflect.TypeFor[contract.ExchangeAsk](), contract.JobExchangeReserve: reflect.TypeFor[contract.ExchangeReserve](),
		contract.JobBulkTell:         reflect.TypeFor[contract.BulkNews](),
		contract.JobTransactionQuery: reflect.TypeFor[contract.TransactionQuery](),
		contract.JobPasswordSend:     reflect.TypeFor[contract.PasswordSend](), contract.JobAuthorizationAsk: reflect.TypeFor[contract.AuthorizationAsk](),
		contract.JobAuthorizationAnswer: reflect.TypeFor[contract.AuthorizationReply](),
		contract.JobRequestSend:         reflect.TypeFor[contract.RequestSend](), contract.JobRequestQuery: reflect.TypeFor[contract.RequestQuery](),
	}
}

// mojaloopVariables are the types of the variables that flows read fields of. A body is that of the request which started the flow.
func mojaloopVariables() map[string]reflect.Type {
	return map[string]reflect.Type{
		contract.VarAuthorization: reflect.TypeFor[contract.Authorization](), contract.VarEntry: reflect.TypeFor[contract.PasswordEntry](),
		contract.VarExchange:     reflect.TypeFor[contract.Exchange](),
		contract.VarRegistration: reflect.TypeFor[contract.SchemeResult](), contract.VarPayee: reflect.TypeFor[contract.Party](),
		contract.VarAnswer: reflect.TypeFor[struct {
			contract.SchemeCallback
			Echo any `json:"iso20022"` // the adapter adds it in that format
		}](),
		contract.VarTerms: reflect.TypeFor[contract.Terms](),
		contract.VarParty: reflect.TypeFor[contract.Party](), contract.VarCheck: reflect.TypeFor[contract.SchemeResult](),
		contract.VarRefusal: reflect.TypeFor[contract.SchemeResult](), contract.VarAnswered: reflect.TypeFor[contract.SchemeResult](),
		contract.VarBody: reflect.TypeFor[struct {
			QuoteID    string          `json:"quoteId"`
			TransferID string          `json:"transferId"`
			RequestID  string          `json:"transactionRequestId"`
			OfRequest  string          `json:"requestId"` // of a PasswordQuestion
			Payer      any             `json:"payer"`
			Payee      any             `json:"payee"`
			ILPPacket  string          `json:"ilpPacket"`
			Expiration string          `json:"expiration"`
			Amount     contract.Amount `json:"amount"`
		}](),
	}
}
