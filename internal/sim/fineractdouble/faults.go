package fineractdouble

// Fault is what happens to one request in place of the usual.
type Fault string

// The faults.
const (
	// FaultForbidden: the user lacks the permission.
	FaultForbidden Fault = "forbidden"
	// FaultConflict: the command loses the race for its account, and the 409 is stored under its key.
	FaultConflict Fault = "conflict"
	// FaultCrash: Fineract is killed before it executes the command, whose key responds 425 for ever, each time after 3 seconds.
	FaultCrash Fault = "crash"
	// FaultDatabase: the database does not respond, so the command fails with 500 before its key is stored.
	FaultDatabase Fault = "database"
	// FaultCopy: another copy of the command takes the key first and is executed.
	FaultCopy Fault = "copy"
	// FaultApproval: the command is under maker-checker and is not executed.
	FaultApproval Fault = "approval"
)

// Inject sets the fault of the next request. Only FaultForbidden and FaultDatabase affect a read.
func (s *Server) Inject(fault Fault) { s.fault.Store(fault) }

func (s *Server) takeFault() Fault {
	fault, _ := s.fault.Swap(Fault("")).(Fault)
	return fault
}

func forbidden() answer {
	no := failed(403, "error.msg.not.authorized", "Insufficient privileges to perform this action.", "id")
	return no.under("error.msg.not.authorized")
}

func keyTaken() answer {
	no := failed(403, "error.msg.data.integrity.issue", "duplicate key value violates unique constraint", "")
	return no.under("error.msg.data.integrity.issue")
}
