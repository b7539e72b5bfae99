package payment

import (
	"fmt"
	"slices"
)

// QuestionType says what a response carries.
type QuestionType string

// The types of questions.
const (
	AskConfirm QuestionType = "confirm"
	AskOTP     QuestionType = "otp"
)

// Question is one run of the task by which a flow asks a caller. A loop asks a new one in each round.
type Question struct {
	// Name is the author's, and Side is RolePayer or RolePayee.
	Name string       `json:"question"`
	Type QuestionType `json:"type"`
	Side Role         `json:"side"`
	// Job is the job that a response completes. Entry is its delivery that has asked.
	Job   int64 `json:"job,string"`
	Entry int32 `json:"entry,omitempty"`
	// AskedAt is in ms since the epoch.
	AskedAt int64 `json:"askedAt,omitempty"`
	// Response is nil until one has counted. Withdrawn is true if the flow has gone on without one.
	Response  *Response `json:"response,omitempty"`
	Withdrawn bool      `json:"withdrawn,omitempty"`
}

// Response records who has responded. What they have sent goes only to the flow, so no reader of the journal can show it.
type Response struct {
	By string `json:"by,omitempty"`
}

// Asking is the part of a [Report] about a question. Such a report has nothing else.
type Asking struct {
	// Question goes with Awaits, which the engine reads.
	Question Question `json:"asks,omitzero"`
	Awaits   bool     `json:"awaits,omitempty"`
	// Response is to the question of the report's step.
	Response *Response `json:"response,omitempty"`
	// Actor is [Response.By] if the flow may know it. The engine reads it for the function completedBy.
	Actor string `json:"actor,omitempty"`
}

// ID is what a response names. A restore reuses the numbers of entries, so the time is part of it.
func (q Question) ID() string { return fmt.Sprintf("%d-%d", q.AskedAt, q.Entry) }

func (q Question) isClosed() bool { return q.Response != nil || q.Withdrawn }

// OpenQuestions lists the questions that wait for a response, oldest first.
func OpenQuestions(p *Payment) []Question {
	if p.Flow.Ended || len(p.Flow.Questions) == 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(p.Flow.Questions), Question.isClosed)
}

// IsAsking reports whether a job has an open question.
func IsAsking(p *Payment, job int64) bool {
	return p.question(func(q Question) bool { return q.Job == job && !q.isClosed() }) != nil
}

// FindQuestion returns the question with an id; nil if there is none.
func FindQuestion(p *Payment, id string) *Question {
	return p.question(func(q Question) bool { return q.ID() == id })
}

func (p *Payment) question(matches func(Question) bool) *Question {
	if i := slices.IndexFunc(p.Flow.Questions, matches); i >= 0 {
		return &p.Flow.Questions[i]
	}
	return nil
}

// applyAsking applies a report about a question, and reports whether it was one.
func (p *Payment) applyAsking(r Report, now int64) bool {
	if r.Awaits && !IsAsking(p, r.Question.Job) { // Two deliveries of one job may both report.
		r.Question.Entry, r.Question.AskedAt = r.Step, now
		p.Flow.Questions = append(p.Flow.Questions, r.Question)
	}
	if q := p.askedBy(r.Step); q != nil && r.Response != nil {
		q.Response = new(*r.Response)
	}
	return r.Awaits || r.Response != nil
}

func (p *Payment) askedBy(delivery int32) *Question {
	return p.question(func(q Question) bool { return q.Entry == delivery })
}

// withdrawQuestion closes the question of a job that was cancelled, as by a boundary timer.
func (p *Payment) withdrawQuestion(delivery int32) {
	if q := p.askedBy(delivery); q != nil {
		q.Withdrawn = true
	}
}
