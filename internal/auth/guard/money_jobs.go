package guard

import (
	"fmt"
	"slices"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/auth"
)

// SetMoneyJobs adds the job types that tenants have declared to the money jobs.
func (g *Guard) SetMoneyJobs(declared []string) { g.moneyJobs.Store(&declared) }

func (g *Guard) declaredMoneyJobs() []string {
	if declared := g.moneyJobs.Load(); declared != nil {
		return *declared
	}
	return nil
}

// mustNameMoneyJobs reports whether a subject may touch only the money jobs that its grants name.
func mustNameMoneyJobs(s *auth.Subject) bool { return !slices.Contains(s.Roles, auth.Hub) }

// checkMoneyJobs denies the activation of a money job that the subject is not granted by name. A journal entry can say all that the
// report of a money task can, so writing one needs the grant of all money tasks.
func (g *Guard) checkMoneyJobs(s *auth.Subject, request any) error {
	const allSteps = contract.StepPrefix + "*"
	var needed string
	switch r := request.(type) {
	case *gatewaypb.ActivateJobsRequest:
		needed = r.GetType()
	case *gatewaypb.StreamActivatedJobsRequest:
		needed = r.GetType()
	case *enginepb.AppendJournalRequest:
		needed = allSteps
	case *enginepb.CreateOnceRequest:
		if r.GetJournal() != nil {
			needed = allSteps
		}
	}
	if !auth.IsMoneyJob(needed) && !slices.Contains(g.declaredMoneyJobs(), needed) || s.Names(needed) {
		return nil
	}
	return fmt.Errorf("%q needs the role worker with %.100q in its jobTypes", s.Name, needed)
}

// jobTypesFor returns the job types to which a job command is limited; nil if there is no limit. Only the partition knows a key's type.
func (g *Guard) jobTypesFor(s *auth.Subject, request any, supervised bool) []string {
	allowed := s.DirectJobTypes(auth.FinishJobs)
	_, givesRetries := request.(*gatewaypb.UpdateJobRetriesRequest)
	if !mustNameMoneyJobs(s) || supervised && givesRetries {
		return allowed
	}
	return s.WithoutUnnamedMoneyJobs(allowed, g.declaredMoneyJobs())
}

// maySkipApproval reports whether a command could run an operator's action that nobody has approved. Only the partition knows the
// process of an instance's or a definition's key.
func maySkipApproval(action auth.Action, request any) bool {
	mayBeAction := func(s Start) bool { return s.ProcessID == contract.OperatorActionFlow || s.DefinitionKey > 0 }
	return action == auth.Modify || slices.ContainsFunc(startsOf(request), mayBeAction)
}

// announcements is the namespace in which any worker claims the right to send a request, with the SDK's AnnounceOnce.
const announcements = "job.sendings"

// checkKeys denies the commands that write an idempotency key. The hub finds payments, held batches and its registers by such keys, and
// trusts the variables of the instance that a key leads to.
func checkKeys(s *auth.Subject, method string, request any) error {
	rule, _ := ruleOf(method)
	if rule.Action != auth.Journal {
		return nil
	}
	if bind, ok := request.(*enginepb.BindRequest); ok && bind.GetKey().GetApi() == announcements {
		return nil
	}
	if slices.Contains(s.Roles, auth.Hub) || s.ServesMoneyJobs() {
		return nil
	}
	return fmt.Errorf("%q may not write idempotency keys: only the hub and the workers of money jobs do", s.Name)
}
