package ams

import "errors"

// The system codes that give the cause of a rejected operation on a loan; see [WithSystemCode]. A payment's status explains each.
const (
	LoanNotApproved = "loan.notApproved"
	LoanTopUp       = "loan.topUp"
	LoanInTranches  = "loan.tranches"
	LoanOtherAmount = "loan.otherAmount"
	// LoanNetUnknown means that the loan's net amount is not its principal less the charges that the disbursement pays.
	LoanNetUnknown = "loan.netUnknown"
	LoanRepaid     = "loan.repaid"
)

// ErrNonWorkingDay is the cause of a NotSent outcome if the system's calendar forbids the operation today. The hub repeats the
// operation, and does not count the system as unavailable.
var ErrNonWorkingDay = errors.New("the account system takes it only on a working day")
