package inbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/journal"
)

// apiQueryResponses leads from the key of a query in contract.APISchemeQueries to the message that responded to it.
const apiQueryResponses = "inbox.queries.responses"

const (
	// queryTimeout is below decisionTime, so that the operator sees the result.
	queryTimeout = 4 * time.Second
	queryPoll    = 50 * time.Millisecond
)

// verifyWithScheme queries the switch before an action moves the money of a Mojaloop transfer, and returns ErrNotDone unless the response
// supports the action. The message is no proof: an error such as 3106 also comes for a transfer that is committed.
func (w *work) verifyWithScheme(ctx context.Context, action contract.InboxAction, s standing, transferID string) error {
	query := w.transferQueries[w.m.Tenant]
	overMojaloop := s.Tenant == "" || s.Terms.Condition != "" || w.m.Channel == contract.ChannelMojaloop
	if query == nil || !overMojaloop {
		return nil
	}
	_, err := w.engine.Lookup(ctx, sdk.OnceKey{Tenant: w.m.Tenant, API: contract.APILateSettled, Key: transferID})
	if !errors.Is(err, sdk.ErrNotFound) { // a settlement has started, and no second one can
		return err
	}
	key, err := w.beginQuery(ctx, transferID)
	if err != nil {
		return err
	}
	var response contract.Inbound
	finding := "the scheme did not respond to a query"
	limited, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	if err := query(limited, transferID, cmp.Or(s.Source, s.Payee.FSP)); err != nil {
		finding = "the scheme could not be queried: " + err.Error()
	} else if response, err = w.awaitResponse(limited, key); err != nil {
		return err
	}
	committed, aborted := IsSuccess(response.Facts.State), ReportsAbort(response)
	switch {
	case committed:
		finding = "the scheme has committed the transfer"
	case aborted:
		finding = "the scheme has aborted the transfer"
	case response.Facts.State != "":
		finding = "the scheme responded to a query with " + response.Facts.State
	}
	w.note("queried the scheme", finding)
	fulfilled := w.m.Channel == contract.ChannelMojaloop && IsSuccess(w.m.Facts.State) && s.unproven(w.m) == ""
	switch {
	case action == contract.InboxRefund && aborted:
		return nil
	case action == contract.InboxCompensate && (committed || fulfilled && !aborted):
		return nil
	case committed || aborted:
		return fmt.Errorf("%w: %s (%s)", ErrNotDone, finding, transferID)
	}
	return fmt.Errorf("%w: %s, so the outcome of transfer %s is unknown; try again later", ErrNotDone, finding, transferID)
}

// beginQuery records a query under a new key, so that only a message that arrives from now on counts as its response.
func (w *work) beginQuery(ctx context.Context, transferID string) (key string, err error) {
	for {
		count, _, err := w.queries(ctx, transferID)
		if err != nil {
			return "", err
		}
		key = queryKey(transferID, count)
		err = w.engine.Bind(ctx, sdk.OnceKey{Tenant: w.m.Tenant, API: contract.APISchemeQueries, Key: key}, w.self)
		if !errors.Is(err, sdk.ErrKeyReused) {
			return key, err
		}
	}
}

// queries returns the number of queries about a transfer, and the instance of the message for which the last one was sent.
func (w *work) queries(ctx context.Context, transferID string) (count int, last sdk.InstanceView, err error) {
	for ; ; count++ {
		view, err := w.engine.Lookup(ctx, sdk.OnceKey{Tenant: w.m.Tenant, API: contract.APISchemeQueries, Key: queryKey(transferID, count)})
		if errors.Is(err, sdk.ErrNotFound) {
			return count, last, nil
		}
		if err != nil {
			return 0, last, err
		}
		last = view
	}
}

func queryKey(transferID string, n int) string {
	if n == 0 {
		return transferID
	}
	return transferID + "/" + strconv.Itoa(n)
}

// awaitResponse returns the response to a query, or the zero value if none has come when ctx ends.
func (w *work) awaitResponse(ctx context.Context, key string) (contract.Inbound, error) {
	for {
		view, err := w.engine.Lookup(ctx, sdk.OnceKey{Tenant: w.m.Tenant, API: apiQueryResponses, Key: key})
		if err == nil {
			response, err := read(view.Variables)
			return response.Message, err
		}
		timedOut := ctx.Err() != nil || status.Code(err) == codes.DeadlineExceeded // the gateway may notice the deadline first
		if !errors.Is(err, sdk.ErrNotFound) && !timedOut {
			return contract.Inbound{}, err
		}
		select {
		case <-ctx.Done():
			return contract.Inbound{}, nil
		case <-time.After(queryPoll):
		}
	}
}

// respondToQuery passes a callback that no flow waits for to the last query about its transfer, if that has no response yet. consumed
// reports that the callback needs no place in the exception queue, because the message that is still there says as much.
func (w *work) respondToQuery(ctx context.Context) (consumed bool, err error) {
	_, final := w.m.UnclaimedKey()
	aboutTransfer := final || w.m.Channel == contract.ChannelMojaloop && w.m.Name == contract.MessageTransfers
	if !aboutTransfer || len(w.m.Aliases) == 0 {
		return false, nil
	}
	transferID := w.m.Aliases[0].Key
	count, last, err := w.queries(ctx, transferID)
	if err != nil || count == 0 {
		return false, err
	}
	err = w.engine.Bind(ctx, sdk.OnceKey{Tenant: w.m.Tenant, API: apiQueryResponses, Key: queryKey(transferID, count-1)}, w.self)
	if errors.Is(err, sdk.ErrKeyReused) {
		return false, nil
	}
	if err != nil || last.Ended {
		return false, err
	}
	queued, err := read(last.Variables)
	if err != nil {
		return false, err
	}
	if !IsSuccess(w.m.Facts.State) || IsSuccess(queued.Message.Facts.State) {
		w.s.Of = last.Key
		return true, nil
	}
	// A commit is news unless the payment is COMMITTED: only a message that reports it can be compensated.
	view, err := w.engine.LookupInstance(ctx, queued.Inbound.Instance)
	if errors.Is(err, sdk.ErrNotFound) {
		return false, nil
	}
	if err != nil || journal.Read(view).Status().State != contract.Committed {
		return false, err
	}
	w.s.Of = last.Key
	return true, nil
}
