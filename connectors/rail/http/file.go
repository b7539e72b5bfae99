package http

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"mime"
	"net/http"
	"regexp"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/wire"
)

// file is the contract's File.
type file struct {
	Name      string `json:"name"`
	MediaType string `json:"mediaType,omitempty"`
	Content   []byte `json:"content"`
}

// fileTimeout ends a request about a file, because rail.FileExchanger passes no context.
const fileTimeout = time.Minute

// An operator's computer saves a download under its name, so that must be no path.
var fileName = regexp.MustCompile(`^[A-Za-z0-9][\w.-]{0,127}$`)

// WriteFile implements rail.FileExchanger.
func (r *Rail) WriteFile(s rail.Submission) (rail.File, error) {
	if s.File != nil {
		return *s.File, nil
	}
	const route, maxMediaType = "POST /submissions/file", 128
	var written file
	if err := r.postForFiles(route, submissionPath(s)+"/file", submissionOf(s), &written); err != nil {
		return rail.File{}, err
	}
	written.MediaType = cmp.Or(written.MediaType, "application/octet-stream")
	_, _, invalidType := mime.ParseMediaType(written.MediaType)
	switch {
	case len(written.Content) == 0:
		return rail.File{}, errors.New(route + " returned no content")
	case !fileName.MatchString(written.Name):
		return rail.File{}, errors.New(route + " returned no name such as wages-1.csv, of at most 128 letters, digits and . _ -")
	case invalidType != nil, len(written.MediaType) > maxMediaType:
		return rail.File{}, errors.New(route + " returned no media type such as text/csv")
	}
	return rail.File(written), nil
}

// ReadFile implements rail.FileExchanger.
func (r *Rail) ReadFile(uploaded rail.File) ([]rail.Response, error) {
	var body json.RawMessage
	if err := r.postForFiles("POST /responses", "/responses", file(uploaded), &body); err != nil {
		return nil, fmt.Errorf("%w: %w", rail.ErrReaderUnavailable, err)
	}
	var read reading
	if err := json.Unmarshal(body, &bounded{&read}); err != nil {
		return nil, fmt.Errorf("the adapter's response is not the contract's: %w", err)
	}
	return read.responses()
}

// postForFiles sends nothing to an adapter that has not declared files.
func (r *Rail) postForFiles(route, path string, body, into any) error {
	ctx, cancel := context.WithTimeout(context.Background(), fileTimeout)
	defer cancel()
	rules, err := r.declared(ctx)
	if err != nil {
		return err
	}
	if !rules.Files {
		return errors.New("the adapter declares no files")
	}
	if failed := r.call(ctx, route, wire.Request{Method: http.MethodPost, URL: path, Body: body}, into); failed != nil {
		return errors.New(failed.reason)
	}
	return nil
}
