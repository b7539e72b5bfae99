package work

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/internal/ops"
)

const submissionRoute = "/api/v1/submissions/{tenant}/{rail}/{id}"

// submissions are those that are IN_DOUBT.
func submissions(d Dependencies) source {
	return source{kind: "submissions", list: fromSubmissions(d.Submissions, func(_ context.Context, s submission.Summary, item *Item) bool {
		if s.HasFile {
			item.propose(post("upload-response", "Upload the bank's response", nil, "/api/v1/rails/{tenant}/{rail}/responses", s.Tenant, s.Rail))
			item.favour("upload-response")
		}
		for _, decision := range s.Decisions {
			item.propose(decideSubmission(s, decision, submissionLabels[decision]))
		}
		return s.State == submission.InDoubt
	})}
}

var submissionLabels = map[contract.Decision]string{
	contract.DecideReceived: "Record that the provider has it",
	contract.DecideResend:   "Send it again",
	contract.DecideDone:     "Record that its payouts succeeded",
	contract.DecideRejected: "Record that its payouts failed",
}

// files are the sealed submissions that an operator must carry to the bank's portal, or that the hub cannot send.
func files(d Dependencies) source {
	return source{kind: "files", list: fromSubmissions(d.Submissions, func(ctx context.Context, s submission.Summary, item *Item) bool {
		awaitsDownload := s.Manual && s.State == submission.Sealed
		on := d.Rails.Find(s.Tenant, s.Rail)
		if on == nil || !awaitsDownload && !s.IsUnsent {
			return false
		}
		keys := d.Submissions.Find(on.Place).UnusableKeys(0)
		expired := slices.IndexFunc(keys, func(use rail.KeyUse) bool { return use.StopsSending })
		switch {
		case expired >= 0 && s.FileName == "":
			item.Cause = "key-expired"
			item.Summary = fmt.Sprintf("A file for %s cannot be written, because %s has expired or cannot %s (payouts: %d).",
				s.Rail, keys[expired].Setting, keys[expired].Purpose, s.Count)
		case s.IsUnsent:
			item.Cause = "unreachable"
		default:
			download := post("download", "Download the file", nil, submissionRoute+"/download", s.Tenant, s.Rail, s.ID)
			download.Effect = "the file counts as sent, so it must then reach the bank exactly once"
			if !on.Paused(ctx) {
				item.propose(download)
				item.favour(download.ID)
			}
		}
		if s.State == submission.Sealed {
			item.propose(decideSubmission(s, contract.DecideRejected, "Cancel its payouts"))
		}
		return true
	})}
}

// describeResponse completes the exception of a provider's file.
func describeResponse(item *Item, m ops.Inbound) {
	var about submission.Exception
	_ = json.Unmarshal(m.Message.Variables, &about) // Without them, it gets the general sentence.
	id := m.Source
	item.Cause, item.About.Rail = "rail."+cmp.Or(about.Cause, "response"), id
	item.Facts = Facts{Place: id, Rows: about.Count}
	if about.Cause == submission.CausePayeeCheck && len(about.Payments) > 0 {
		item.About.TransactionID = about.Payments[0]
	}
}

func decideSubmission(s submission.Summary, d contract.Decision, label string) Candidate {
	return post("decide-submission:"+string(d), label, Body{"decision": d}, submissionRoute+"/decide", s.Tenant, s.Rail, s.ID)
}

// fromSubmissions lists the open submissions for which describe completes an item.
func fromSubmissions(service *submission.Service, describe func(context.Context, submission.Summary, *Item) bool) listFunc {
	return fromAll(func(ctx context.Context, q query) (items []Item, failure error) {
		for _, queue := range service.All() {
			if !q.covers(ctx, queue.Place().Tenant) {
				continue
			}
			open, err := queue.List(ctx, math.MaxInt, "", true)
			failure = cmp.Or(failure, err)
			for _, s := range open {
				item := Item{
					key: queue.Place().String() + "/" + s.ID, Tenant: s.Tenant, Since: cmp.Or(s.SealedAt, s.OpenedAt).UnixMilli(),
					About: Subject{Submission: s.ID, Rail: s.Rail, Batch: s.Batch},
					Facts: Facts{Place: s.Rail, Rows: s.Count},
				}
				if s.Total != nil {
					item.addAmount(s.Total.Value, s.Total.Currency)
				}
				if describe(ctx, s, &item) {
					items = append(items, item)
				}
			}
		}
		return items, failure
	})
}
