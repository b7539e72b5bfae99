package jobs

import (
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// unknownToo is what movements have in common.
const unknownToo = " Check result.outcome: rejected is final, but unknown is not a failure and must be resolved with " + contract.JobStatus + "."

// about is what people are told about the jobs.
var about = map[string]sdk.Description{
	contract.JobLookup: {
		Title: "Look up a party's account",
		Text:  "Finds the account for an identifier such as a phone number. The outcome is rejected if the account cannot be used for payments.",
	},
	contract.JobQuote: {
		Title: "Quote a payment",
		Text:  "Checks that the payee's account can receive the amount, and returns the fee. Nothing is reserved.",
	},
	contract.JobHold: {
		Title: "Hold money",
		Text:  "Reserves an amount of the payer's account, for " + contract.JobBook + " or " + contract.JobRelease + ". Holds do not expire." + unknownToo,
	},
	contract.JobBook: {
		Title: "Book a hold",
		Text:  "Debits the payer's account by the held amount." + unknownToo,
	},
	contract.JobRelease: {
		Title: "Release a hold",
		Text:  "Releases held funds and fences the hold key, so that a delayed hold is rejected." + unknownToo,
	},
	contract.JobCredit: {
		Title: "Credit an account",
		Text:  "Credits the payee's account." + unknownToo,
	},
	contract.JobReverse: {
		Title: "Reverse a booking or credit",
		Text:  "Reverses a booking or credit in full and fences its key." + unknownToo,
	},
	contract.JobStatus: {
		Title: "Query an operation",
		Text: "Returns the outcome of an operation by its key: done, rejected, none (not found; it may be resent with the same key), " +
			"or unknown (query again later).",
	},
}

// deprecation begins each description, so that the job's page and its element template do not present it as current.
const deprecation = "Deprecated: use the money tasks (payhub.payment.*) in a new flow. "
