package webhook

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/internal/ops"
)

// delivery is an item of the delivery log.
type delivery struct {
	ops.WebhookDelivery
	NextAttemptAt time.Time `json:"nextAttemptAt,omitzero"`
}

func showDelivery(d ops.WebhookDelivery) delivery {
	if d.State != ops.DeliveryPending {
		return delivery{WebhookDelivery: d}
	}
	return delivery{d, d.DueAt}
}

type deliveryList struct {
	Items []delivery `json:"items"`
	Next  string     `json:"next,omitempty"`
}

func (s *Service) listDeliveries(r *rest.Request) (rest.Response, error) {
	query := r.URL.Query()
	limit, err := r.Limit(50, 200)
	if err != nil {
		return rest.Response{}, err
	}
	states := []string{ops.DeliveryPending, ops.DeliverySucceeded, ops.DeliveryFailed}
	if query.Has("state") && !slices.Contains(states, query.Get("state")) {
		return rest.Response{}, rest.Invalid("state", "must be one of %s", strings.Join(states, ", "))
	}
	after, err := parseAfter(query.Get("after"))
	if err != nil {
		return rest.Response{}, err
	}
	_, w, err := s.named(r)
	if err != nil {
		return rest.Response{}, err
	}
	found, err := s.queueOf(w).List(r.Context(), query.Get("state"), after, limit+1)
	page := deliveryList{Items: []delivery{}}
	if len(found) > limit {
		last := found[limit-1]
		found, page.Next = found[:limit], fmt.Sprintf("%d.%s", last.At.UnixMilli(), last.EventID)
	}
	for _, d := range found {
		switch visible, err := s.rescope(r.Context(), &d, r.Viewer); {
		case err != nil:
			return rest.Response{}, err
		case visible:
			page.Items = append(page.Items, showDelivery(d))
		}
	}
	return rest.OK(page), err
}

// parseAfter returns nil for the first page.
func parseAfter(text string) (*ops.WebhookDelivery, error) {
	if text == "" {
		return nil, nil
	}
	at, id, _ := strings.Cut(text, ".")
	millis, err := strconv.ParseInt(at, 10, 64)
	if err != nil || id == "" {
		return nil, rest.Invalid("after", "must be the next of an earlier response")
	}
	return &ops.WebhookDelivery{At: time.UnixMilli(millis), EventID: id}, nil
}

func (s *Service) resend(r *rest.Request) (rest.Response, error) {
	_, w, err := s.named(r)
	if err != nil {
		return rest.Response{}, err
	}
	if w.Disabled != "" {
		return rest.Response{}, errDisabled
	}
	d, err := s.queueOf(w).Resend(r.Context(), r.PathValue("event"), s.Now())
	visible := false
	if err == nil {
		visible, err = s.rescope(r.Context(), &d, r.Viewer) // the sender checks that too
	}
	if errors.Is(err, ops.ErrNotFound) || err == nil && !visible {
		err = rest.Errorf(rest.NotFound, "the webhook's log has no such event")
	}
	if err == nil {
		noteEffect(r, w, "gets the event "+r.PathValue("event")+" again")
	}
	return rest.Response{Status: http.StatusAccepted, Body: showDelivery(d)}, err
}
