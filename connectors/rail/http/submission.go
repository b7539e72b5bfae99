package http

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams/wire"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
)

// submissionRules is the contract's SubmissionRules.
type submissionRules struct {
	MaxSize         int      `json:"maxSize"`
	DropsDuplicates bool     `json:"dropsDuplicates"`
	TimeZone        string   `json:"timeZone"`
	CutOffs         []string `json:"cutOffs"`
	Weekend         []string `json:"weekend"`
	Holidays        []string `json:"holidays"`
}

var weekdays = map[string]time.Weekday{
	"sunday": time.Sunday, "monday": time.Monday, "tuesday": time.Tuesday, "wednesday": time.Wednesday,
	"thursday": time.Thursday, "friday": time.Friday, "saturday": time.Saturday,
}

// parse returns nil if the adapter takes no submissions.
func (w *submissionRules) parse() (*rail.SubmissionRules, error) {
	if w == nil {
		return nil, nil
	}
	calendar := rail.Calendar{Zone: w.TimeZone, CutOffs: w.CutOffs, Holidays: w.Holidays}
	for _, name := range w.Weekend {
		day, known := weekdays[strings.ToLower(name)]
		if !known {
			return nil, fmt.Errorf("the weekend has %.32q, which is no day such as saturday", name)
		}
		calendar.Weekend = append(calendar.Weekend, day)
	}
	rules := &rail.SubmissionRules{MaxSize: w.MaxSize, DropsDuplicates: w.DropsDuplicates, Calendar: calendar}
	return rules, rules.Validate()
}

// submission is the contract's Submission.
type submission struct {
	SealedAt      time.Time       `json:"sealedAt"`
	ExecutionDate string          `json:"executionDate"`
	Count         int             `json:"count"`
	Total         contract.Amount `json:"total"`
	Members       []member        `json:"members"`
}

type member struct {
	Reference string `json:"reference"`
	order
}

// submissionOutcome is the contract's SubmissionResult.
type submissionOutcome struct {
	outcome
	Duplicate bool          `json:"duplicate"`
	Members   []pushMessage `json:"members"`
}

func (o submissionOutcome) result() rail.SubmissionResult {
	result := rail.SubmissionResult{Result: o.outcome.result(), Duplicate: o.Duplicate}
	for i, m := range o.Members {
		push, err := m.parse()
		if err != nil { // with done, a member that was left out would count as paid
			return rail.SubmissionResult{Result: rail.Result{Reason: fmt.Sprintf("member %d of the adapter's response is invalid: %v", i+1, err)}}
		}
		result.Members = append(result.Members, push)
	}
	return result
}

// Submit implements rail.Submitter.
func (r *Rail) Submit(ctx context.Context, s rail.Submission) rail.SubmissionResult {
	body := submission{SealedAt: s.SealedAt.UTC(), ExecutionDate: s.ExecutionDate, Count: len(s.Members), Total: wireAmount(s.Total())}
	for _, op := range s.Members {
		m := member{Reference: op.Reference, order: orderOf(op)}
		m.Deadline = ""
		body.Members = append(body.Members, m)
	}
	request := submissionRequest(http.MethodPut, s)
	request.Body = body
	if deadline, has := ctx.Deadline(); has { // it is no part of the body, which is the same in every copy
		request.Header = http.Header{"Payhub-Deadline": {deadline.UTC().Format(time.RFC3339)}}
	}
	var response submissionOutcome
	if failed := r.call(ctx, "PUT /submissions", request, &response); failed != nil {
		return rail.SubmissionResult{Result: failed.result()}
	}
	return response.result()
}

// QuerySubmission implements rail.Submitter.
func (r *Rail) QuerySubmission(ctx context.Context, s rail.Submission) rail.SubmissionResult {
	var response submissionOutcome
	if failed := r.call(ctx, "GET /submissions", submissionRequest(http.MethodGet, s), &response); failed != nil {
		return rail.SubmissionResult{Result: rail.Unanswered(failed.result())}
	}
	return response.result()
}

func submissionRequest(method string, s rail.Submission) wire.Request {
	return wire.Request{Method: method, URL: "/submissions/" + url.PathEscape(s.ID)}
}
