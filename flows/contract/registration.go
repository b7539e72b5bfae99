package contract

// The variables of the flows that tell a scheme whose customer a party is, or ask it.
const (
	VarAccountID     = "accountId"     // the account that the caller names
	VarRegistration  = "registration"  // SchemeResult: what came of it; fspId says who holds a party that was asked for
	VarHolder        = "holder"        // of a removal: the fspId that the scheme has for the party; of an agreement: its [Holder]
	VarParties       = "parties"       // a list of [NamedAccount], of a registration of many
	VarNext          = "next"          // which of them the account system is asked for, from 1 on
	VarAccepted      = "accepted"      // a list of [Party]: those whose account it confirmed
	VarRegistrations = "registrations" // a list of [RegisteredParty]: what is known of each
)

func registrationVariables() []string {
	return []string{VarAccountID, VarRegistration, VarHolder, VarParties, VarNext, VarAccepted, VarRegistrations}
}

// NamedAccount is a party and the account that its identifier is to lead to.
type NamedAccount struct {
	AccountID string `json:"accountId"`
	Party     Party  `json:"party"`
}

// RegisteredParty says what came of one of many registrations.
type RegisteredParty struct {
	Party Party `json:"party"`
	Result
}

// PartyRemoval tells the scheme that a party is no longer our customer.
type PartyRemoval struct {
	Tenant string `json:"tenant"`
	Party  Party  `json:"party"`
	Holder string `json:"holder"` // whose customer the scheme says it is: another institution's is refused; empty leaves that to the scheme
}

// PartiesRequest tells the scheme that parties are our customers.
type PartiesRequest struct {
	Tenant    string  `json:"tenant"`
	RequestID string  `json:"requestId"` // a UUID: sent again it is the same request
	Parties   []Party `json:"parties"`
}
