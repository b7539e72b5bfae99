package webhook

import (
	"cmp"
	"strings"

	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/internal/auth"
)

// change replaces a webhook's settings. It keeps its secret, its cursor and its waiting deliveries.
func (s *Service) change(r *rest.Request) (rest.Response, error) {
	wanted, err := s.requestedSettings(r)
	if err != nil {
		return rest.Response{}, err
	}
	all, w, err := s.named(r)
	if err != nil {
		return rest.Response{}, err
	}
	caller := auth.Origin(r.Context())
	switch {
	case w.CreatedBy != caller, w.Owner != ownerOf(r): // Staff find a leaked key's webhooks by their creator.
		return rest.Response{}, rest.Errorf(rest.Forbidden, "only the caller that has created a webhook can change it")
	case w.Disabled != "":
		return rest.Response{}, errDisabled
	case !s.Key.sealed(w): // A new seal would resume the deliveries with a secret that the receiver does not have.
		return rest.Response{}, rest.Errorf(rest.InvalidState, "the webhook cannot be changed, because %s", s.obstacle(w))
	}
	if wanted.encryptedHeaders, err = s.requestedHeaders(w.ID, wanted); err != nil {
		return rest.Response{}, err
	}
	if !wanted.areThoseOf(w) {
		w.Headers = wanted.encryptedHeaders
		w.URL, w.Types, w.StopOnGone, w.By = wanted.URL, wanted.Types, wanted.StopOnGone, caller
		w.Seal = s.Key.seal(w)
		if err := all.put(r.Context(), w, s.Now()); err != nil {
			return rest.Response{}, err
		}
	}
	noteEffect(r, w, "is changed, and gets the events "+typesText(w))
	return rest.OK(s.show(w)), nil
}

func typesText(w webhook) string { return cmp.Or(strings.Join(w.Types, " "), "of every type") }
