package http

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/wire"
)

// submissionRules is the contract's SubmissionRules.
type submissionRules struct {
	MaxSize         int      `json:"maxSize"`
	DropsDuplicates bool     `json:"dropsDuplicates"`
	TimeZone        string   `json:"timeZone"`
	CutOffs         []string `json:"cutOffs"`
	Weekend         []string `json:"weekend"`
	Holidays        []string `json:"holidays"`

	Files            bool `json:"files"`
	Manual           bool `json:"manual"`
	QueryWithMembers bool `json:"queryWithMembers"`
	SinglePayouts    bool `json:"singlePayouts"`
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
	if w.Manual && !w.Files {
		return nil, errors.New("manual needs files, because an operator has to download the submission")
	}
	calendar := rail.Calendar{Zone: w.TimeZone, CutOffs: w.CutOffs, Holidays: w.Holidays}
	for _, name := range w.Weekend {
		day, known := weekdays[strings.ToLower(name)]
		if !known {
			return nil, fmt.Errorf("the weekend has %.32q, which is no day such as saturday", name)
		}
		calendar.Weekend = append(calendar.Weekend, day)
	}
	rules := &rail.SubmissionRules{
		MaxSize: w.MaxSize, DropsDuplicates: w.DropsDuplicates, Calendar: calendar, Manual: w.Manual, StoresFile: w.Files, NoFiles: !w.Files,
		SinglePayouts: w.SinglePayouts,
	}
	return rules, rules.Validate()
}

// declared returns what the adapter has declared about submissions, which may be nothing.
func (r *Rail) declared(ctx context.Context) (submissionRules, error) {
	can, err := r.capabilities.Get(ctx, r.readCapabilities)
	if err != nil || can.Submissions == nil {
		return submissionRules{}, err
	}
	return *can.Submissions, nil
}

// submission is the contract's Submission.
type submission struct {
	SealedAt      time.Time       `json:"sealedAt"`
	ExecutionDate string          `json:"executionDate"`
	Count         int             `json:"count"`
	Total         contract.Amount `json:"total"`
	Members       []member        `json:"members"`
	// File is only in a PUT, and ProviderReference only in a query.
	File              *file  `json:"file,omitempty"`
	ProviderReference string `json:"providerReference,omitempty"`
}

func submissionOf(s rail.Submission) submission {
	body := submission{SealedAt: s.SealedAt.UTC(), ExecutionDate: s.ExecutionDate, Count: len(s.Members), Total: wireAmount(s.Total())}
	for _, op := range s.Members {
		m := member{Reference: op.Reference, order: orderOf(op)}
		m.Deadline = ""
		body.Members = append(body.Members, m)
	}
	return body
}

type member struct {
	Reference string `json:"reference"`
	order
}

// Submit implements rail.Submitter.
func (r *Rail) Submit(ctx context.Context, s rail.Submission) rail.SubmissionResult {
	rules, err := r.declared(ctx)
	if err == nil && rules.Files && s.File == nil && !s.Unstored {
		err = errors.New("the adapter has not written the submission's file")
	}
	if err != nil {
		return rail.SubmissionResult{Result: rail.Result{State: rail.NotSent, Reason: err.Error()}}
	}
	body := submissionOf(s)
	body.File = (*file)(s.File)
	request := wire.Request{Method: http.MethodPut, URL: submissionPath(s), Body: body}
	if deadline, has := ctx.Deadline(); has { // it is no part of the body, which is the same in every copy
		request.Header = http.Header{"Payhub-Deadline": {deadline.UTC().Format(time.RFC3339)}}
	}
	var response submissionOutcome
	if failed := r.call(ctx, "PUT /submissions", request, &bounded{&response}); failed != nil {
		return rail.SubmissionResult{Result: failed.result()}
	}
	r.logInvalidCharge(response.outcomes()...)
	return response.resultOf(s)
}

// QuerySubmission implements rail.Submitter.
func (r *Rail) QuerySubmission(ctx context.Context, s rail.Submission) rail.SubmissionResult {
	rules, err := r.declared(ctx)
	if err != nil {
		return rail.SubmissionResult{Result: rail.Result{Reason: err.Error()}}
	}
	route, request := "GET /submissions", wire.Request{Method: http.MethodGet, URL: submissionPath(s)}
	if rules.QueryWithMembers {
		body := submissionOf(s)
		body.ProviderReference = s.ProviderReference
		route, request = "POST /submissions/query", wire.Request{Method: http.MethodPost, URL: submissionPath(s) + "/query", Body: body}
	}
	var response submissionOutcome
	if failed := r.call(ctx, route, request, &bounded{&response}); failed != nil {
		return rail.SubmissionResult{Result: rail.Unanswered(failed.result())}
	}
	r.logInvalidCharge(response.outcomes()...)
	return response.resultOf(s)
}

func submissionPath(s rail.Submission) string { return "/submissions/" + url.PathEscape(s.ID) }
