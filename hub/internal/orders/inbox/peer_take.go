package inbox

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// maxBody bounds a message from outside, in bytes.
const maxBody = 1 << 20

// takeFromPeer serves POST PeerPath: another hub offers a message whose instance it does not know. It is taken, which is into
// this hub's log, if its instance is known here; it is never handed on to a third hub.
func (b *Inbox) takeFromPeer(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBody+64<<10))
	if err != nil {
		answerPeer(w, http.StatusRequestEntityTooLarge, answerRefused, "the body is too large or was cut off")
		return
	}
	peer, err := b.verify(r, body)
	if err != nil {
		b.log.Warn("rejected a peer's request", "from", r.RemoteAddr, "reason", err)
		answerPeer(w, http.StatusUnauthorized, answerRefused, err.Error())
		return
	}
	var o offered
	if err := json.Unmarshal(body, &o); err != nil || o.Key == "" {
		answerPeer(w, http.StatusBadRequest, answerRefused, "the body is not a message with its key")
		return
	}
	said, err := b.takeIfMine(r.Context(), o, peer)
	switch {
	case errors.Is(err, ErrInvalid):
		answerPeer(w, http.StatusBadRequest, answerRefused, err.Error())
	case err != nil:
		b.log.Error("a peer's message could not be stored", "peer", peer.Name, "error", err)
		answerPeer(w, http.StatusServiceUnavailable, answerRefused, "unavailable; retry later")
	default:
		answerPeer(w, http.StatusOK, said, "")
	}
}

func (b *Inbox) takeIfMine(ctx context.Context, o offered, peer Peer) (peerAnswer, error) {
	if !b.serves(o.Message.Tenant) {
		return answerNotMine, nil
	}
	heeded, err := b.heeds(ctx, o.Message)
	if err != nil {
		return "", err
	}
	if !heeded {
		b.log.Warn("rejected a peer's message: its sender is not a party to the payment",
			"peer", peer.Name, "name", o.Message.Name, "source", o.Message.Source)
		return answerNotMine, nil
	}
	mine, err := b.mine(ctx, o)
	if err != nil {
		return "", err
	}
	if !mine {
		return answerNotMine, nil
	}
	if _, err := b.receive(ctx, o.Message, contract.InboundStatus{Key: o.Key, From: peer.Name}); err != nil {
		return "", err
	}
	return answerTaken, nil
}

// mine tells whether an offered message belongs here: it was received before, or its aliases lead to an instance of this hub, or
// an instance waits for it now. That one gets it at once, under the id that the message's flow publishes it with: so it has it
// once, also when this hub is killed before the message is in its inbox and the peer offers it again.
func (b *Inbox) mine(ctx context.Context, o offered) (bool, error) {
	_, err := b.engine.Lookup(ctx, sdk.OnceKey{Tenant: o.Message.Tenant, API: apiInbox, Key: o.Key})
	if err == nil {
		return true, nil
	}
	if !errors.Is(err, sdk.ErrNotFound) {
		return false, err
	}
	if owner, err := b.owner(ctx, o.Message); err != nil || owner != nil {
		return owner != nil, err
	}
	if b.complete(&o.Message) != nil || o.Message.Key == "" {
		return false, nil
	}
	w := &work{Inbox: b, m: o.Message, s: contract.InboundStatus{Key: o.Key, InboxSearch: contract.InboxSearch{Attempt: 1}}}
	now := w.published()
	now.Variables = o.Message.Variables
	got, err := b.engine.PublishRemembered(ctx, now, memory)
	return len(got.Instances) > 0, err
}

func answerPeer(w http.ResponseWriter, status int, said peerAnswer, reason string) {
	writeJSON(w, status, answeredOffer{said, reason})
}

func writeJSON(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // the caller is gone when this fails
}
