package mojaloop

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// postBulkQuote serves POST /bulkQuotes (API §6.9.3.2).
func (s *Server) postBulkQuote(r *request) *fspiop.Error {
	body, problem := fspiop.DecodeBulkQuotesPost(r.Headers.Version, r.body)
	if problem != nil {
		return problem
	}
	ids := make([]string, 0, len(body.IndividualQuotes))
	for _, q := range body.IndividualQuotes {
		ids = append(ids, q.QuoteID)
	}
	if problem := differ(ids, "individualQuotes", "quoteId"); problem != nil {
		return problem
	}
	return s.startBulk(r, body.BulkQuoteID, body)
}

// getBulkQuote serves GET /bulkQuotes/{ID} (§6.9.3.1): the callback of before, again.
func (s *Server) getBulkQuote(r *request) *fspiop.Error {
	return s.getBulk(r, fspiop.CodeBulkQuoteNotFound)
}

// differ checks that no id is there twice: each names one part.
func differ(ids []string, list, name string) *fspiop.Error {
	seen := map[string]bool{}
	for i, id := range ids {
		if seen[id] {
			return fspiop.Errorf(fspiop.CodeValidation, "%s[%d].%s occurs twice", list, i, name)
		}
		seen[id] = true
	}
	return nil
}

// maxBulkBytes bounds what is kept of a bulk: the engine takes requests of up to 4 MiB.
const maxBulkBytes = 3 << 20

// startBulk starts the flow of a bulk, once.
func (s *Server) startBulk(r *request, id string, body any) *fspiop.Error {
	if s.Flows.Bulk == "" {
		return fspiop.NewError(fspiop.CodeNotImplemented, "bulks are not available here")
	}
	if len(r.body) > maxBulkBytes {
		return fspiop.NewError(fspiop.CodeTooLargePayload, "a bulk may have 3 MiB here: send it in parts")
	}
	begin := bulkStart{start: s.start(r, body), Resource: r.Resource, BulkID: id}
	return s.startOnce(r, "mojaloop."+string(r.Resource), id, s.Flows.Bulk, begin, func(view sdk.InstanceView) {
		var b bulk
		if json.Unmarshal(view.Variables, &b) == nil {
			s.sayBulk(r, b)
		}
	})
}

// getBulk says the answer to a bulk again, or that there is none.
func (s *Server) getBulk(r *request, notFound string) *fspiop.Error {
	id, problem := r.id()
	if problem != nil {
		return problem
	}
	var b bulk
	_, found, problem := s.find(r, "mojaloop."+string(r.Resource), id, &b)
	switch {
	case problem != nil:
		return problem
	case !found:
		s.sayError(r, "/"+id, notFound)
	default:
		s.sayBulk(r, b)
	}
	return nil
}

// sayBulk says the answer to a bulk again; one that has none yet is on its way.
func (s *Server) sayBulk(r *request, b bulk) {
	if b.Answered.Outcome != contract.Done {
		return
	}
	m, err := s.bulkAgain(r.Context(), r.answerVersion(), b)
	if err != nil {
		s.Log.Warn("the response to a bulk was not resent; the scheme may query it again", "bulkId", b.ID, "error", err)
		return
	}
	s.sayAgain(m)
}

func (s *Server) bulkAgain(ctx context.Context, version string, b bulk) (message, error) {
	b.Version = version
	parts, err := s.parts(b)
	if err != nil {
		return message{}, err
	}
	if _, err := look(ctx, s.engine, b, parts, nil); err != nil {
		return message{}, err
	}
	return s.bulkMessage(b, parts, s.Now())
}
