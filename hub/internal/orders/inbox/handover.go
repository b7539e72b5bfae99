package inbox

import (
	"context"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// handOver serves contract.JobInboxHandover: the message is taken back from the engine and offered to the peers. The first one
// whose it is has it from then on. Else it stays here, for those who come, and they are asked again, with growing pauses, until its
// time is over; a peer that does not answer for longer, because the message may be that one's.
func (b *Inbox) handOver(ctx context.Context, job sdk.Job[variables]) sdk.Outcome[answer] {
	w := b.work(job)
	settled, onItsWay, err := w.withdrawAll(ctx)
	switch {
	case err != nil:
		return again(err)
	case onItsWay:
		return w.wait(0, "it is on its way to an instance")
	case settled:
		return w.settle(w.s.Outcome, "")
	}
	owner, err := w.whose(ctx)
	if err != nil {
		return again(err)
	}
	if owner != nil { // it has become known here
		if w.left() <= 0 || !owner.running {
			return w.unwanted(ctx)
		}
		w.s.Silent = []string{}
		return w.keep(ctx, w.left(), "its instance does not wait for it yet")
	}
	taken, silent := w.offer(ctx)
	if taken != "" {
		w.s.Peer, w.s.Silent = taken, []string{}
		return w.settle(contract.InboxForwarded, "it belongs to an instance of "+taken)
	}
	w.s.Silent = silent
	w.s.Asks++
	switch {
	case len(silent) > 0 && w.now().Sub(w.s.Since) < peerPatience:
		return w.keep(ctx, growing(w.s.Asks), "a hub that may own it is not responding")
	case w.left() <= 0:
		return w.unwanted(ctx)
	}
	return w.keep(ctx, min(w.left(), growing(w.s.Asks)), "no hub has a matching payment yet")
}

// keep gives a message that was taken back to the engine once more, and has the flow wait.
func (w *work) keep(ctx context.Context, pause time.Duration, reason string) sdk.Outcome[answer] {
	if w.aboutParty() {
		return w.wait(pause, reason)
	}
	w.s.Attempt++
	settled, err := w.publish(ctx, max(pause, w.left()))
	if err != nil {
		return again(err)
	}
	if settled {
		return w.settle(w.s.Outcome, "")
	}
	if watching := w.watch(ctx); watching != nil {
		return watching
	}
	if w.s.Asks > 0 && len(w.peers) > 0 {
		return w.wait(pause, reason)
	}
	return w.later(reason)
}

// offer asks the peers: all, or when the message's time is over those that were silent. It returns the one that took the message, and those that gave no
// answer.
func (w *work) offer(ctx context.Context) (taken string, silent []string) {
	for _, p := range w.peers {
		if w.left() <= 0 && w.s.Asks > 0 && !slices.Contains(w.s.Silent, p.Name) {
			continue
		}
		said, err := w.give(ctx, p, w.m)
		if err != nil {
			w.log.Warn("a peer did not accept an inbound message", "peer", p.Name, "error", err)
			w.note("offered to "+p.Name, "no response: "+err.Error())
			silent = append(silent, p.Name)
			continue
		}
		w.note("offered to "+p.Name, string(said))
		if said == answerTaken {
			return p.Name, nil
		}
	}
	return "", append([]string{}, silent...)
}

// growing is the pause after the n-th time that a peer gave no answer: from 1 s to 30 s.
func growing(n int) time.Duration { return min(time.Second<<min(max(n-1, 0), 5), 30*time.Second) }
