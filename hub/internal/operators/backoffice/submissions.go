package backoffice

import (
	"cmp"
	"encoding/json"
	"io"
	"math"
	"slices"

	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/hub/internal/operators/action"
	placeactions "github.com/payhub/payhub/hub/internal/operators/action/places"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// SubmissionFile is the file of a submission.
type SubmissionFile struct {
	Name      string `json:"name"`
	MediaType string `json:"mediaType"`
	Content   []byte `json:"content"`

	Checksums submission.Checksums `json:"checksum"`
	// Warning is set if the provider may already have the file.
	Warning string `json:"warning,omitempty"`
}

// listSubmissions serves GET /api/v1/submissions.
func (a *placeAPI) listSubmissions(r *request) (any, error) {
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
	for _, queue := range a.kinds.Submissions.All() {
		if action.CheckTenant(r.Context(), queue.Place().Tenant) != nil {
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
func (a *placeAPI) find(r *request) (*submission.Queue, string, error) {
	name := placeactions.SubmissionName{Tenant: r.PathValue("tenant"), Rail: r.PathValue("rail"), ID: r.PathValue("id")}
	queue, err := a.kinds.QueueOf(r.Context(), name)
	return queue, name.ID, err
}

// showSubmission serves GET /api/v1/submissions/{tenant}/{rail}/{id}.
func (a *placeAPI) showSubmission(r *request) (any, error) {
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
	return detail, placeactions.SubmissionError(err)
}

// download serves POST /api/v1/submissions/{tenant}/{rail}/{id}/download.
func (a *placeAPI) download(r *request) (any, error) {
	queue, id, err := a.find(r)
	if err := cmp.Or(err, r.read(&struct{}{}), r.plain()); err != nil {
		return nil, err
	}
	file, mayHave, err := queue.Download(r.Context(), id, r.actor)
	if err != nil {
		return nil, placeactions.SubmissionError(err)
	}
	auth.NoteEffect(r.Context(), "submission %s is downloaded, which counts as a copy", id)
	shown := SubmissionFile{Name: file.Name, MediaType: file.MediaType, Content: file.Content, Checksums: submission.ChecksumsOf(file.Content)}
	if mayHave {
		shown.Warning = "this file was sent or downloaded before: if the provider has it, a second copy may pay everyone twice"
	}
	return document{"application/json", func(w io.Writer) error { return json.NewEncoder(w).Encode(shown) }}, nil
}

// showResponse serves GET /api/v1/rails/{tenant}/{rail}/responses/{id}.
func (a *placeAPI) showResponse(r *request) (any, error) {
	queue, id, err := a.find(r)
	if err := cmp.Or(err, r.plain()); err != nil {
		return nil, err
	}
	content, err := queue.File(r.Context(), id)
	return document{"application/octet-stream", func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	}}, placeactions.SubmissionError(err)
}
