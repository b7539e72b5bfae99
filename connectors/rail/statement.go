package rail

import (
	"context"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
)

// StatementReader is a Rail that lists the movements of the tenant's account at the provider. It must also set [Capabilities.Statement].
// The daily reconciliation then compares the rail's payments with them.
type StatementReader interface {
	// Statement returns the movements of a period, which includes from and excludes to. It returns an error unless it has them all.
	Statement(ctx context.Context, from, to time.Time) (Statement, error)
}

// StatementFinder is a [StatementReader] whose statements are among the files of its [Mailbox]. Many providers give a file out only
// once, so payhub calls FindStatement in place of Statement, with the copies that it has stored.
type StatementFinder interface {
	FindStatement(ctx context.Context, files Mailbox, from, to time.Time) (Statement, error)
}

// Decrypter is a Rail whose provider may encrypt or sign its files. payhub passes it each statement that an operator uploads.
type Decrypter interface {
	// Decrypt returns the content of an encrypted or signed file, and any other file as it is. Operators read the error.
	Decrypt(file []byte) ([]byte, error)
}

// Statement is what has moved in a period.
type Statement struct {
	Movements []Movement
	// Opening and Closing are the balances before and after the movements. Both are zero values if the provider gives none.
	Opening, Closing money.Amount
}

// Movement is money that has moved. Failed and pending attempts are not movements.
type Movement struct {
	Kind MovementKind
	// Reference is [Operation.Reference], and ProviderReference is that of the operation's result. A payment needs one of them.
	Reference, ProviderReference string
	// Original is either reference of the payment that a reversal undoes, or that a charge is for.
	Original string
	// Amount is negative for money that has left the account.
	Amount money.Amount
	// Submission is set in place of Reference if the provider has booked one sum for members of a [Submission]. Count is the number of
	// members that it states for the sum, or 0.
	Submission string
	Count      int
	// Text is the description. It is needed only if it has a reference of payhub's that the other fields lack.
	Text string
	// Payee is the account that a debit has paid. It may be empty.
	Payee string
}

// MovementKind says why money has moved.
type MovementKind string

// The kinds of movement.
const (
	MovementPayment  MovementKind = "payment" // a payout, a collection or an incoming payment
	MovementReversal MovementKind = "reversal"
	MovementCharge   MovementKind = "charge"
	MovementInterest MovementKind = "interest"
	MovementTransfer MovementKind = "transfer" // from or to another account of the tenant, such as a top-up of the float
)
