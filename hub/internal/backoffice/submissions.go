package backoffice

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"math"
	"net/http"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/payments/submission"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
)

// Submissions lets operators see, seal and decide the submissions of rails, and carry their files.
func Submissions(service *submission.Service) Option { return func(a *API) { a.submissions = service } }

// SubmissionFile is the file of a submission.
type SubmissionFile struct {
	Name      string `json:"name"`
	MediaType string `json:"mediaType"`
	Content   []byte `json:"content"`
	// Warning is set if the provider may already have the file.
	Warning string `json:"warning,omitempty"`
}

type submissionAPI struct {
	service *submission.Service // may be nil
	perform performFunc
	action  func(ctx context.Context, id string) (ops.Action, error)
}

// list serves GET /api/v1/submissions.
func (a *submissionAPI) list(r *request) (any, error) {
	q, err := r.query("limit", "after", "open")
	if err != nil {
		return nil, err
	}
	limit, badLimit := q.number("limit", 50, 1000)
	onlyOpen, badFlag := q.flag("open")
	if err := cmp.Or(badLimit, badFlag); err != nil {
		return nil, err
	}
	list := ops.List[submission.Summary]{Items: []submission.Summary{}}
	for _, queue := range a.service.All() {
		if checkTenant(r.Context(), queue.Place().Tenant) != nil {
			continue
		}
		found, err := queue.List(r.Context(), limit+1, r.URL.Query().Get("after"), onlyOpen)
		if err != nil {
			return nil, err
		}
		list.Items = append(list.Items, found...)
	}
	slices.SortFunc(list.Items, func(a, b submission.Summary) int { return cmp.Compare(b.Cursor(), a.Cursor()) })
	if len(list.Items) > limit {
		list.Items, list.Next = list.Items[:limit], list.Items[limit-1].Cursor()
	}
	return list, nil
}

// find returns the queue of a request's rail, and the id in its path.
func (a *submissionAPI) find(r *request) (*submission.Queue, string, error) {
	at := payment.Place{Tenant: r.PathValue("tenant"), Rail: r.PathValue("rail")}
	if err := checkTenant(r.Context(), at.Tenant); err != nil {
		return nil, "", err
	}
	queue := a.service.Find(at)
	if queue == nil {
		const problem = "tenant %q has no rail %q that takes submissions"
		return nil, "", refuse(http.StatusNotFound, "see payhub rail list", problem, short(at.Tenant), short(at.Rail))
	}
	if id := r.PathValue("id"); id != "" && !printable(id, 64) {
		return nil, "", wrong("the id must be printable text of at most 64 bytes")
	}
	return queue, r.PathValue("id"), nil
}

// submissionProblem words the errors that an operator's request can cause.
func submissionProblem(err error) error {
	var conflict submission.Conflict
	switch {
	case errors.As(err, &conflict), errors.Is(err, submission.ErrNoFiles):
		return refuse(http.StatusConflict, "see payhub submission show", "%v", err)
	case errors.Is(err, submission.ErrNotFound), errors.Is(err, submission.ErrNoSubmissions):
		return refuse(http.StatusNotFound, "see payhub submission list", "%v", err)
	}
	return err
}

// show serves GET /api/v1/submissions/{tenant}/{rail}/{id}.
func (a *submissionAPI) show(r *request) (any, error) {
	queue, id, err := a.find(r)
	if err != nil {
		return nil, err
	}
	q, err := r.query("limit", "after")
	if err != nil {
		return nil, err
	}
	limit, badLimit := q.number("limit", 50, 1000)
	offset, badOffset := q.number("after", 0, math.MaxInt32)
	if err := cmp.Or(badLimit, badOffset); err != nil {
		return nil, err
	}
	detail, err := queue.Show(r.Context(), id, offset, limit)
	return detail, submissionProblem(err)
}

func submissionPlan(kind contract.ActionKind, reason string, queue *submission.Queue, t contract.SubmissionTarget) plan {
	target := contract.ActionTarget{Tenant: queue.Place().Tenant, Rail: queue.Place().Rail, Submission: &t}
	return plan{kind: kind, reason: reason, effect: t.Effect, targets: []contract.ActionTarget{target}}
}

// seal serves POST /api/v1/submissions/{tenant}/{rail}/{id}/seal.
func (a *submissionAPI) seal(r *request) (any, error) {
	var body why
	queue, id, err := a.find(r)
	if err := cmp.Or(err, r.read(&body)); err != nil {
		return nil, err
	}
	if _, err := queue.Show(r.Context(), id, 0, 0); err != nil {
		return nil, submissionProblem(err)
	}
	const effect = "the payouts that have gathered are sealed now, and can no longer be cancelled"
	return a.perform(r, submissionPlan(contract.ActionSealSubmission, body.Reason, queue, contract.SubmissionTarget{ID: id, Effect: effect}))
}

// decide serves POST /api/v1/submissions/{tenant}/{rail}/{id}/decide.
func (a *submissionAPI) decide(r *request) (any, error) {
	var body struct {
		why
		Decision contract.Decision `json:"decision"`
	}
	queue, id, err := a.find(r)
	if err := cmp.Or(err, r.read(&body)); err != nil {
		return nil, err
	}
	known := []contract.Decision{contract.DecideReceived, contract.DecideResend, contract.DecideDone, contract.DecideRejected}
	if !slices.Contains(known, body.Decision) {
		return nil, wrong("decision must be received, resend, done or rejected")
	}
	t := contract.SubmissionTarget{ID: id, Decision: body.Decision}
	t.Effect, t.Version, err = queue.Check(r.Context(), id, body.Decision)
	if err != nil && !a.isRepeat(r) {
		return nil, submissionProblem(err)
	}
	return a.perform(r, submissionPlan(contract.ActionDecideSubmission, body.Reason, queue, t))
}

// isRepeat reports whether a request repeats an action, whose own effect may be why the submission no longer allows it.
func (a *submissionAPI) isRepeat(r *request) bool {
	id, err := r.actionID()
	if err == nil {
		_, err = a.action(r.Context(), id)
	}
	return err == nil
}

// download serves POST /api/v1/submissions/{tenant}/{rail}/{id}/download.
func (a *submissionAPI) download(r *request) (any, error) {
	queue, id, err := a.find(r)
	if err := cmp.Or(err, r.read(&struct{}{}), r.plain()); err != nil {
		return nil, err
	}
	file, mayHave, err := queue.Download(r.Context(), id, r.actor)
	if err != nil {
		return nil, submissionProblem(err)
	}
	auth.NoteEffect(r.Context(), "submission %s is downloaded, which counts as a copy", id)
	shown := SubmissionFile{Name: file.Name, MediaType: file.MediaType, Content: file.Content}
	if mayHave {
		shown.Warning = "this file was sent or downloaded before: if the provider has it, a second copy may pay everyone twice"
	}
	return document{"application/json", func(w io.Writer) error { return json.NewEncoder(w).Encode(shown) }}, nil
}

// upload serves POST /api/v1/rails/{tenant}/{rail}/responses.
func (a *submissionAPI) upload(r *request) (any, error) {
	var body struct {
		why
		Name    string `json:"name"`
		Content []byte `json:"content"`
	}
	queue, _, err := a.find(r)
	if err != nil {
		return nil, err
	}
	if err := r.readUpTo(rail.MaxFileSize/3*4+maxBody, &body); err != nil {
		return nil, err
	}
	if _, err := because(body.Reason); err != nil {
		return nil, err
	}
	if body.Name == "" || !printable(body.Name, 256) || len(body.Content) == 0 || len(body.Content) > rail.MaxFileSize {
		return nil, wrong("name must be printable text of at most 256 bytes, and content a file of up to %d bytes in base64", rail.MaxFileSize)
	}
	q, err := r.query("dryRun")
	if err != nil {
		return nil, err
	}
	dry, _ := q.flag("dryRun") // perform reports an invalid one
	t := contract.SubmissionTarget{File: body.Name}
	if t.FileID, t.Effect, err = queue.Preview(r.Context(), rail.File{Name: body.Name, Content: body.Content}, !dry); err != nil {
		return nil, submissionProblem(err)
	}
	return a.perform(r, submissionPlan(contract.ActionUploadResponse, body.Reason, queue, t))
}

// showResponse serves GET /api/v1/rails/{tenant}/{rail}/responses/{id}.
func (a *submissionAPI) showResponse(r *request) (any, error) {
	queue, id, err := a.find(r)
	if err := cmp.Or(err, r.plain()); err != nil {
		return nil, err
	}
	content, err := queue.File(r.Context(), id)
	return document{"application/octet-stream", func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	}}, submissionProblem(err)
}

func (a *submissionAPI) act(ctx context.Context, action contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	queue, s := a.service.Find(payment.Place{Tenant: t.Tenant, Rail: t.Rail}), t.Submission
	if queue == nil || s == nil {
		return failed("tenant %s has no rail %q that takes submissions any more", t.Tenant, t.Rail), nil
	}
	var err error
	switch action.Kind {
	case contract.ActionSealSubmission:
		err = queue.Seal(ctx, s.ID, action.By, action.ID)
	case contract.ActionDecideSubmission:
		d := submission.Decision{Decision: s.Decision, By: action.By, Action: action.ID, Reason: action.Reason, Version: s.Version}
		err = queue.Decide(ctx, s.ID, d)
	default:
		err = queue.Upload(ctx, action.ID, *s)
	}
	if changed, ok := errors.AsType[*submission.EffectChangedError](err); ok {
		return failed("%v", changed), nil
	}
	if err != nil {
		return contract.ActionItem{}, err
	}
	return succeeded("%s", s.Effect), nil
}
