package contract

import (
	"fmt"
	"strconv"
	"time"
)

// Times are limits that a tenant sets for all its payments: an instance begins with them as variables, which one payment may begin with
// others of. What is zero is no variable, and the flow has a limit of its own for it.
type Times struct {
	Answer Span `json:"answerTime,omitempty"` // for one job, such as a question to an account system
	Repeat Span `json:"repeatTime,omitempty"` // until a late booking or reversal that was refused is tried again

	// Consent is for a payer to agree to a request to pay. Only requests begin with it (consentTime): they are told from payments by it.
	Consent Span `json:"-"`

	// Over a Mojaloop scheme.
	Agree    Span    `json:"agreeTime,omitempty"` // for the payer to agree to a rate of exchange
	Party    Seconds `json:"partyTimeout,omitempty"`
	Quote    Seconds `json:"quoteTimeout,omitempty"`
	Exchange Seconds `json:"exchangeTimeout,omitempty"`
	Request  Seconds `json:"requestTimeout,omitempty"`
	Transfer Seconds `json:"transferTimeout,omitempty"`
	Patch    Seconds `json:"patchTimeout,omitempty"`
	Expiry   Seconds `json:"expirySeconds,omitempty"`
	Grace    Seconds `json:"graceSeconds,omitempty"`

	// One-time passwords: as the payer's institution, and as the payee's.
	Authorization Seconds `json:"authorizationTimeout,omitempty"`
	Entry         Seconds `json:"entryTimeout,omitempty"`
}

// Span is a duration that flows read as ISO 8601, such as PT45S.
type Span time.Duration

// MarshalText writes it in seconds.
func (s Span) MarshalText() ([]byte, error) {
	return []byte("PT" + inSeconds(time.Duration(s)) + "S"), nil
}

// Seconds are a duration that flows read as a number.
type Seconds time.Duration

// MarshalJSON writes that number.
func (s Seconds) MarshalJSON() ([]byte, error) { return []byte(inSeconds(time.Duration(s))), nil }

func inSeconds(d time.Duration) string { return strconv.FormatFloat(d.Seconds(), 'f', -1, 64) }

// shortestTime is the least that a limit can be: what is below was meant in another unit.
const shortestTime = 100 * time.Millisecond

// Check refuses limits that no payment can keep. The error names the variable.
func (t Times) Check() error {
	for _, limit := range []struct {
		name string
		time time.Duration
	}{
		{VarAnswerTime, time.Duration(t.Answer)},
		{VarRepeatTime, time.Duration(t.Repeat)},
		{VarConsentTime, time.Duration(t.Consent)},
		{VarAgreeTime, time.Duration(t.Agree)},
		{VarPartyTimeout, time.Duration(t.Party)},
		{VarQuoteTimeout, time.Duration(t.Quote)},
		{VarExchangeTimeout, time.Duration(t.Exchange)},
		{VarRequestTimeout, time.Duration(t.Request)},
		{VarTransferTimeout, time.Duration(t.Transfer)},
		{VarPatchTimeout, time.Duration(t.Patch)},
		{VarExpirySeconds, time.Duration(t.Expiry)},
		{VarGraceSeconds, time.Duration(t.Grace)},
		{VarAuthorizationTimeout, time.Duration(t.Authorization)},
		{VarEntryTimeout, time.Duration(t.Entry)},
	} {
		if limit.time != 0 && limit.time < shortestTime {
			return fmt.Errorf("%s is %s: must be at least %s, such as 30s, or left out", limit.name, limit.time, shortestTime)
		}
	}
	return nil
}
