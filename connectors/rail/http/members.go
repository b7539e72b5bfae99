package http

import (
	"encoding/json"
	"fmt"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/internal/scalar"
)

// submissionOutcome is the contract's SubmissionResult.
type submissionOutcome struct {
	outcome
	Duplicate bool            `json:"duplicate"`
	Members   []memberOutcome `json:"members"`
}

// resultOf gives each member what its own entry says, whatever is wrong with the other entries.
func (o submissionOutcome) resultOf(s rail.Submission) rail.SubmissionResult {
	result := rail.SubmissionResult{Result: o.result(), Duplicate: o.Duplicate}
	paysUnlisted := result.Result.State == rail.Done
	isMember := make(map[string]bool, len(s.Members))
	for _, op := range s.Members {
		isMember[op.Reference] = true
	}
	for i, m := range o.Members {
		push := m.pushOrDoubt()
		hasName := push.Validate() == nil
		if hasName {
			result.Members = append(result.Members, push)
		}
		isStranger := !isMember[rail.ExpandReference(push.Reference)]
		if !hasName || isStranger && paysUnlisted { // The entry may be about any member that is not listed.
			result.Result.State = rail.Mismatch
			result.Result.Reason = fmt.Sprintf("entry %d of the adapter's response names no member", i+1)
		}
	}
	return result
}

// outcomes returns that of the whole and those of the members.
func (o submissionOutcome) outcomes() []outcome {
	all := []outcome{o.outcome}
	for _, m := range o.Members {
		all = append(all, m.outcome)
	}
	return all
}

// memberOutcome is an entry of a SubmissionResult. One that cannot be decoded has only its references and the cause.
type memberOutcome struct {
	pushMessage
	undecodable error
}

// UnmarshalJSON implements json.Unmarshaler.
func (m *memberOutcome) UnmarshalJSON(text []byte) error {
	if m.undecodable = json.Unmarshal(text, &m.pushMessage); m.undecodable == nil {
		return nil
	}
	var names struct{ Reference, ProviderReference scalar.Text }
	_ = json.Unmarshal(text, &names) // Without them, the entry names no member.
	m.pushMessage = pushMessage{string(names.Reference), outcome{ProviderReference: names.ProviderReference}}
	return nil
}

func (m memberOutcome) parse() (rail.Push, error) {
	if m.undecodable != nil {
		return rail.Push{}, m.undecodable
	}
	m.ExpectedBy = "" // Only that of the whole submission counts.
	return m.pushMessage.parse()
}

// pushOrDoubt puts the member of an invalid entry in doubt. If the entry were left out, the member could count as paid.
func (m memberOutcome) pushOrDoubt() rail.Push {
	push, err := m.parse()
	if err == nil {
		return push
	}
	doubt := rail.Result{State: rail.Mismatch, Reason: "its result cannot be read: " + err.Error()}
	push = rail.Push{Reference: m.Reference, Result: doubt}
	push.Result.ProviderReference = string(m.ProviderReference)
	if m.Reference == "" || push.Validate() != nil {
		push.Result = doubt
	}
	return push
}
