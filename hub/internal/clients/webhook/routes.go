package webhook

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/internal/auth"
)

// Routes returns the routes below /v1/webhooks.
func (s *Service) Routes() []rest.Route {
	return []rest.Route{
		{Pattern: "POST /v1/webhooks", Handle: s.changing(s.create)},
		{Pattern: "GET /v1/webhooks", Handle: s.list},
		{Pattern: "PUT /v1/webhooks/{id}", Handle: s.changing(s.change)},
		{Pattern: "DELETE /v1/webhooks/{id}", Handle: s.changing(s.remove)},
		{Pattern: "POST /v1/webhooks/{id}/rotate", Handle: s.changing(s.rotate)},
		{Pattern: "GET /v1/webhooks/{id}/deliveries", Query: []string{"state", "after", "limit"}, Handle: s.listDeliveries},
		{Pattern: "POST /v1/webhooks/{id}/deliveries/{event}/resend", Handle: s.changing(s.resend)},
	}
}

var errDisabled = rest.Errorf(rest.InvalidState, "the webhook is disabled: delete it, and create another one")

type handler = func(*rest.Request) (rest.Response, error)

// changing repeats a handler that has lost a race for the register, and then notifies the senders.
func (s *Service) changing(handle handler) handler {
	return func(r *rest.Request) (rest.Response, error) {
		defer s.changed.raise()
		for {
			if response, err := handle(r); !errors.Is(err, sdk.ErrJournalMoved) {
				return response, err
			}
		}
	}
}

// shown is a webhook in a response.
type shown struct {
	ID          string   `json:"id"`
	URL         string   `json:"url"`
	Types       []string `json:"types,omitempty"`
	StopOnGone  bool     `json:"stopOnGone,omitempty"`
	HeaderNames []string `json:"headerNames,omitempty"`
	Owner       string   `json:"owner,omitempty"`
	Secret      string   `json:"secret,omitempty"`
	Disabled    bool     `json:"disabled,omitempty"`
	Problem     string   `json:"problem,omitempty"`
}

func (s *Service) show(w webhook) shown {
	headers, _ := s.Key.headersOf(w) // Problem has the error.
	return shown{
		ID: w.ID, URL: w.URL, Types: w.Types, StopOnGone: w.StopOnGone, Owner: w.Owner, Disabled: w.Disabled != "", Problem: s.obstacle(w),
		HeaderNames: slices.Sorted(maps.Keys(headers)),
	}
}

func (s *Service) showWithSecret(w webhook) shown {
	object := s.show(w)
	if s.Key.sealed(w) {
		object.Secret = s.Key.secretText(w)
	}
	return object
}

// ownerOf is empty for a caller that acts for its whole tenant.
func ownerOf(r *rest.Request) string {
	if caller, known := auth.FromContext(r.Context()); known && len(r.Viewer.Accounts) > 0 {
		return caller.Name
	}
	return ""
}

func isVisible(r *rest.Request, w webhook) bool {
	owner := ownerOf(r)
	return !w.Deleted && (owner == "" || owner == w.Owner)
}

// requestID is the same for each repeat of a request.
func requestID(r *rest.Request) (string, error) {
	key, err := r.IdempotencyKey()
	return uuid.NewSHA1(uuid.Nil, fmt.Appendf(nil, "webhook %q %q", r.Tenant.ID, key)).String(), err
}

// named returns the webhook of a request's path.
func (s *Service) named(r *rest.Request) (*registry, webhook, error) {
	all, err := readRegistry(r.Context(), s.Engine, r.Tenant.ID)
	if err != nil {
		return nil, webhook{}, err
	}
	w := all.find(r.PathValue("id"))
	if w == nil || !isVisible(r, *w) {
		return nil, webhook{}, rest.Errorf(rest.NotFound, "there is no such webhook")
	}
	return all, *w, nil
}

// settings are what a caller chooses of a webhook.
type settings struct {
	URL        string            `json:"url"`
	Types      []string          `json:"types"`
	StopOnGone bool              `json:"stopOnGone"`
	Headers    map[string]string `json:"headers"`

	encryptedHeaders []byte
}

func (s settings) areThoseOf(w webhook) bool {
	return s.URL == w.URL && slices.Equal(s.Types, w.Types) && s.StopOnGone == w.StopOnGone && bytes.Equal(s.encryptedHeaders, w.Headers)
}

// requestedSettings validates the body of a creation or a change.
func (s *Service) requestedSettings(r *rest.Request) (wanted settings, err error) {
	if err := r.Decode("WebhookRequest", &wanted); err != nil {
		return wanted, err
	}
	policy, _ := s.policy(r.Tenant.ID)
	if err := policy.Check(wanted.URL); err != nil {
		return wanted, rest.Invalid("url", "is rejected: %v", err)
	}
	return wanted, nil
}

// newWebhook returns the webhook that a request creates.
func (s *Service) newWebhook(r *rest.Request, wanted settings) (w webhook, err error) {
	w = webhook{Tenant: r.Tenant.ID, Owner: ownerOf(r), URL: wanted.URL, Types: wanted.Types, Salt: rand.Text(), By: auth.Origin(r.Context())}
	w.StopOnGone, w.CreatedBy = wanted.StopOnGone, w.By
	w.ID, err = requestID(r)
	w.Seal = s.Key.seal(w)
	return w, err
}

func (s *Service) create(r *rest.Request) (rest.Response, error) {
	ctx := r.Context()
	wanted, err := s.requestedSettings(r)
	if err != nil {
		return rest.Response{}, err
	}
	w, err := s.newWebhook(r, wanted)
	if err != nil {
		return rest.Response{}, err
	}
	if wanted.encryptedHeaders, err = s.requestedHeaders(w.ID, wanted); err != nil {
		return rest.Response{}, err
	}
	w.Headers = wanted.encryptedHeaders
	all, err := readRegistry(ctx, s.Engine, w.Tenant)
	if err != nil {
		return rest.Response{}, err
	}
	hadSettings := func(change webhook) bool { return change.ID == w.ID && wanted.areThoseOf(change) }
	switch earlier := all.find(w.ID); {
	case earlier == nil:
		err = all.put(ctx, w, s.Now())
	case earlier.Deleted, !slices.ContainsFunc(all.changes, hadSettings):
		err = rest.Errorf(rest.KeyReused, "the Idempotency-Key belongs to another webhook, or to a deleted one")
	default:
		w = *earlier
	}
	if err != nil {
		return rest.Response{}, err
	}
	noteEffect(r, w, "is created for the events "+typesText(w))
	header := http.Header{"Location": {"/v1/webhooks/" + w.ID}}
	return rest.Response{Status: http.StatusCreated, Header: header, Body: s.showWithSecret(w)}, s.queueOf(w).Open(ctx)
}

func (s *Service) list(r *rest.Request) (rest.Response, error) {
	all, err := readRegistry(r.Context(), s.Engine, r.Tenant.ID)
	if err != nil {
		return rest.Response{}, err
	}
	items, failing := []shown{}, s.readBacklogs(r.Context(), r.Tenant.ID)
	for _, w := range all.webhooks {
		if caller, known := auth.FromContext(r.Context()); known && caller.ReadOnly {
			w.URL, _, _ = strings.Cut(w.URL, "?") // the query may have the receiver's secret
		}
		if isVisible(r, w) {
			item := s.show(w)
			item.Problem = s.problem(w, failing)
			items = append(items, item)
		}
	}
	return rest.OK(map[string]any{"items": items}), nil
}

func (s *Service) remove(r *rest.Request) (rest.Response, error) {
	all, w, err := s.named(r)
	if err != nil {
		return rest.Response{}, err
	}
	if err := all.append(r.Context(), w.tombstone(auth.Origin(r.Context()))); err != nil {
		return rest.Response{}, err
	}
	noteEffect(r, w, "is deleted")
	return rest.Response{Status: http.StatusNoContent}, nil
}

func (s *Service) rotate(r *rest.Request) (rest.Response, error) {
	body := struct {
		OverlapSeconds float64 `json:"overlapSeconds"` // JSON Schema takes 2.0 for an integer
	}{OverlapSeconds: 24 * 60 * 60}
	if err := r.Decode("RotationRequest", &body); err != nil {
		return rest.Response{}, err
	}
	rotation, err := requestID(r)
	if err != nil {
		return rest.Response{}, err
	}
	all, w, err := s.named(r)
	if err != nil {
		return rest.Response{}, err
	}
	if w.Disabled != "" {
		return rest.Response{}, errDisabled
	}
	if !all.hasRotation(w.ID, rotation) {
		w.PreviousSalt, w.PreviousUntil = w.Salt, s.Now().Add(time.Duration(body.OverlapSeconds)*time.Second)
		w.Salt, w.Rotation, w.By = rand.Text(), rotation, auth.Origin(r.Context())
		w.Seal = s.Key.seal(w)
		if err := all.put(r.Context(), w, s.Now()); err != nil {
			return rest.Response{}, err
		}
	}
	noteEffect(r, w, "has a new secret, and the old one is valid until "+w.PreviousUntil.UTC().Format(time.RFC3339))
	return rest.OK(s.showWithSecret(w)), nil
}

// noteEffect names only the receiver's host, because the rest of its address may have a secret.
func noteEffect(r *rest.Request, w webhook, change string) {
	host := "an invalid address"
	if address, err := url.Parse(w.URL); err == nil {
		host = address.Host
	}
	auth.NoteEffect(r.Context(), "webhook %s of %s to %s %s", w.ID, w.Tenant, host, change)
}
