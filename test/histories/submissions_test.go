//go:build integration || slow

package histories

import (
	"encoding/json"
	"net/http"
	"slices"
	"time"
)

var submissionActions = []action{
	{
		verb: "seal", weight: 25, options: "only=|wes" + railResponses, onWorld: func(w *world, _ step) { w.seal() },
		fitsWorld: func(w *world) bool { return len(w.submissions("GATHERING")) > 0 },
	},
	{
		verb: "seal-and-cancel", weight: 6, options: railResponses, fitsItem: isGathering,
		onItem: func(w *world, it *item, s step) {
			sealed := make(chan any)
			go func() {
				defer func() { sealed <- recover() }()
				w.seal()
			}()
			w.cancel(it, s)
			if stopped := <-sealed; stopped != nil {
				panic(stopped)
			}
		},
	},
	{
		verb: "seal-and-restore", weight: 6, options: restoreOptions + railResponses,
		fitsWorld: func(w *world) bool { return len(w.submissions("GATHERING")) > 0 },
		onWorld: func(w *world, s step) {
			if !w.canRestore {
				w.backUp(s)
			}
			w.seal()
			w.observe()
			w.restore(s)
		},
	},
	{
		verb: "decide-submissions", weight: 10, onWorld: func(w *world, _ step) { w.takeTurn(atOnce, "submissions") },
		fitsWorld: func(w *world) bool { return len(w.submissions(inDoubt)) > 0 },
	},
}

func isGathering(w *world, it *item) bool {
	waits := w.rail.submits && it.order != nil && w.paymentOf(it).State == "RESERVED"
	return waits && isWallet(it.money.payee) && w.operationOf(it) == nil
}

// serveSubmission drops the copy of a submission, and pays a member of a second one again.
func (p *provider) serveSubmission(w http.ResponseWriter, r *http.Request, id string) {
	members := func() []*operation {
		return filter(p.operations, func(o *operation) bool { return o.submission == id })
	}
	isNew := len(members()) == 0 && r.Method == http.MethodPut
	if isNew {
		var body struct {
			Members []struct {
				operation
				Reference string
			}
		}
		if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		for _, m := range body.Members {
			o := &m.operation
			o.reference, o.submission = m.Reference, id
			p.operations = append(p.operations, o)
		}
		p.receive(members())
	}
	var outcomes []object
	for _, o := range members() {
		if o.state == silent && isNew {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		if o.state != silent && !p.showsOnlyAsEntry(o) {
			outcome := p.outcome(o)
			outcome["reference"], outcomes = o.reference, append(outcomes, outcome)
		}
	}
	respond(w, http.StatusOK, object{"state": map[bool]string{true: pending, false: "none"}[len(members()) > 0], "members": outcomes})
}

type submission struct{ ID, State string }

func (w *world) submissions(state string) []submission {
	if !w.rail.submits {
		return nil
	}
	return filter(list[submission](w.hub, operator, "/api/v1/submissions?open=true&"), func(s submission) bool { return s.State == state })
}

func (w *world) pathOf(s submission) string {
	return "/submissions/" + green + "/" + w.rail.id + "/" + s.ID
}

// seal reports whether anything was gathering.
func (w *world) seal() bool {
	gathering := w.submissions("GATHERING")
	for _, s := range gathering {
		w.hub.act(w.pathOf(s)+"/seal", object{})
	}
	return len(gathering) > 0
}

// askRailAbout has the rail report each member of a submission that it has ended. It reports whether the rest can be sent again.
func (w *world) askRailAbout(s submission) (mayResend bool) {
	var shown struct {
		Members []struct{ TransactionID, State string }
	}
	w.hub.read(operator, "/api/v1"+w.pathOf(s), &shown)
	mayResend = true
	for _, m := range shown.Members {
		var o *operation
		w.rail.with(func() {
			o = first(w.rail.operations, func(o *operation) bool { return w.transferOf(o) == m.TransactionID })
		})
		switch {
		case o.isOpen() && slices.Contains([]string{"open", pending}, m.State):
			mayResend = false
		case o != nil && !o.isOpen():
			w.report(o, nil, "push")
		}
	}
	time.Sleep(time.Second)
	return mayResend
}
