package submission

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/payments/register"
	"github.com/payhub/payhub/hub/internal/payments/restored"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/retry"
)

// MessageResponse is the name in the inbox of a response that is unreadable, or that has parts which fit nothing.
const MessageResponse = "rail.response"

// ErrNoFiles means that a rail's submissions are requests, and not files.
var ErrNoFiles = errors.New("the rail exchanges no files")

// applyFile handles a file by itself.
func (q *Queue) applyFile(ctx context.Context, file rail.File, h *handling) error {
	if err := q.readFile(ctx, file, h); err != nil {
		return err
	}
	return q.settle(ctx, h)
}

// readFile handles the responses of a file.
func (q *Queue) readFile(ctx context.Context, file rail.File, h *handling) error {
	exchanger, exchanges := q.on.Rail.(rail.FileExchanger)
	if !exchanges {
		return ErrNoFiles
	}
	responses, err := parse(exchanger, file)
	if err != nil {
		h.complain("it cannot be read: %s", shorten(err.Error()))
		return nil
	}
	for _, r := range responses {
		if slices.ContainsFunc(r.Members, isMismatch) { // A reason has only a part of what the operator needs.
			h.complain("it has results that are not understood")
		}
		if err := q.handle(ctx, r, h); err != nil {
			return err
		}
	}
	return nil
}

func parse(exchanger rail.FileExchanger, file rail.File) (responses []rail.Response, err error) {
	defer func() {
		if recover() != nil {
			err = errors.New("the adapter panicked")
		}
	}()
	if len(file.Content) > rail.MaxFileSize {
		return nil, fmt.Errorf("it has more than %d bytes", rail.MaxFileSize)
	}
	return exchanger.ReadFile(file)
}

// keep stores a file, and puts it before an operator. The message has none of its content, because viewers and exporters get the
// message, and names in a file cannot be masked.
func (q *Queue) keep(ctx context.Context, file rail.File, problem string) (err error) {
	var raw contract.RawMessage
	about := map[string]string{"file": shorten(file.Name), "reason": problem}
	if len(file.Content) > 0 {
		if about["fileId"], err = q.putBlob(ctx, file.Content[:min(len(file.Content), rail.MaxFileSize)]); err != nil {
			return err
		}
		raw.Body = fmt.Sprintf("The file is at /api/v1/rails/%s/%s/responses/%s", q.on.Place.Tenant, q.on.Place.Rail, about["fileId"])
	}
	variables, _ := json.Marshal(about) // strings
	id := cmp.Or(about["fileId"], digest(variables))
	_, err = q.callbacks.Receive(ctx, contract.Inbound{
		Tenant: q.on.Place.Tenant, Channel: "rail", Source: q.on.Place.Rail, Name: MessageResponse, Key: id, ID: id, Variables: variables,
		Raw: raw, Facts: contract.Facts{State: "needs an operator"},
	})
	return err
}

// File returns a file that was uploaded, or kept for an operator.
func (q *Queue) File(ctx context.Context, id string) ([]byte, error) { return q.getBlob(ctx, id) }

// Preview returns what a response would do, in sentences for its approver. With store, it also keeps the file for [Queue.Upload].
func (q *Queue) Preview(ctx context.Context, file rail.File, store bool) (id, effect string, err error) {
	h := handling{preview: true}
	if err := q.applyFile(ctx, file, &h); err != nil {
		return "", "", err
	}
	if id = digest(file.Content); store {
		_, err = q.putBlob(ctx, file.Content)
	}
	return id, h.effect(), err
}

// EffectChangedError is the present effect of a response whose approver was shown another one.
type EffectChangedError struct{ Effect string }

// Error implements error.
func (e *EffectChangedError) Error() string {
	return "nothing is applied, because the file's effect has changed since its upload. Upload it again if this is right: " + e.Effect
}

// Upload applies the response of an action, which [Queue.Preview] has stored, unless its effect has changed since. It may be repeated.
func (q *Queue) Upload(ctx context.Context, action string, approved contract.SubmissionTarget) (err error) {
	if err := restored.Check(ctx, q.on.Engine, time.Time{}); err != nil {
		return err
	}
	file := rail.File{Name: approved.File}
	if file.Content, err = q.getBlob(ctx, approved.FileID); err != nil {
		return err
	}
	if err := q.checkEffect(ctx, action, file, approved.Effect); err != nil {
		return err
	}
	var h handling
	if err = q.applyFile(ctx, file, &h); err == nil && len(h.problems) > 0 {
		err = q.keep(ctx, file, h.problem())
	}
	return err
}

// checkEffect compares once for each action, because an attempt that was interrupted has changed the effect itself.
func (q *Queue) checkEffect(ctx context.Context, action string, file rail.File, approved string) error {
	marker := q.register(apiFetched, "action "+action)
	if entries, err := marker.Read(ctx); len(entries) > 0 || err != nil {
		return err
	}
	_, effect, err := q.Preview(ctx, file, false)
	if err != nil {
		return err
	}
	if effect != approved {
		return &EffectChangedError{effect}
	}
	return marker.Append(ctx, register.Pin())
}

var outcomeTexts = map[string]string{
	"done": "paid", "rejected": "rejected", "returned": "returned", "mismatch": "in doubt, because the provider reports something else",
	"contradicted": "paid as before, and each opens an exception",
}

// outcomeOf returns the key in outcomeTexts of what a result does to a payout.
func outcomeOf(o *payment.Operation, result rail.Result) string {
	isTooLate := wasReportedPaid(o) && isObjection(rail.Push{Result: result})
	returnsCopy := result.Return != nil && IsDuplicateCode(result.Return.Code)
	if isTooLate || returnsCopy {
		return "contradicted"
	}
	return result.State.String()
}

func (h *handling) effect() string {
	const shown = 20
	sentences := slices.Clone(h.effects[:min(len(h.effects), shown)])
	if len(h.effects) > shown {
		sentences = append(sentences, fmt.Sprintf("it changes %d more submissions", len(h.effects)-shown))
	}
	for _, key := range slices.Sorted(maps.Keys(h.outcomes)) {
		var total money.Amount
		for _, amount := range h.outcomes[key] {
			total.Currency, total.Minor = amount.Currency, total.Minor+amount.Minor
		}
		state, _, _ := strings.Cut(key, " ")
		sentences = append(sentences, fmt.Sprintf("%s count as %s", payouts(len(h.outcomes[key]), total), outcomeTexts[state]))
	}
	if len(h.problems) > 0 {
		sentences = append(sentences, "the file goes to the inbox: "+h.problem())
	}
	return cmp.Or(strings.Join(sentences, "; "), "it changes nothing")
}

func payouts(count int, total money.Amount) string {
	return fmt.Sprintf("payouts of %s (%d)", total, count)
}

func effectOf(s *state, e event) string {
	all := payouts(s.sealed.Count, s.sealed.Total)
	switch {
	case e.Kind == received:
		return "the submission " + s.id + " counts as received"
	case e.Kind == doubted:
		return "the submission " + s.id + " is in doubt: " + shorten(e.Reason)
	case e.Refusal.Halted:
		return "the submission " + s.id + " is refused, and its " + all + " are sent again later"
	}
	return "the submission " + s.id + " is refused, and its " + all + " count as rejected"
}

// auditTime is how long the payments of a restored hub get to find the payouts that their journals lack.
const auditTime = 3 * time.Minute

// fetchGrace is how long a file that cannot be fetched holds up the settlements, because it may reject some of their members.
const fetchGrace = time.Hour

// fetched is a file whose responses are handled, apart from their settlements.
type fetched struct {
	file rail.File
	handling
}

// mailbox polls a rail's files.
type mailbox struct {
	*Queue
	rail.Mailbox
	handled map[string]bool
	// retryAt has the files that did not fit at first after a restore.
	retryAt map[string]time.Time
	// settling has the files that call a submission done, until all others are read. failedAt has the first failure of each file.
	settling map[string]*fetched
	failedAt map[string]time.Time
}

func (q *Queue) pollMailbox(ctx context.Context, box rail.Mailbox, every time.Duration) {
	m := mailbox{Queue: q, Mailbox: box, handled: map[string]bool{}, retryAt: map[string]time.Time{}}
	m.settling, m.failedAt = map[string]*fetched{}, map[string]time.Time{}
	for {
		if err := contain(func() error { return m.poll(ctx) }); err != nil && ctx.Err() == nil {
			q.on.Gate.NoteError("its responses cannot be fetched: " + shorten(err.Error()))
			q.on.Log.Warn("a rail's responses cannot be fetched", "error", err)
		}
		if !retry.Sleep(ctx, every) {
			return
		}
	}
}

func (m mailbox) poll(ctx context.Context) error {
	restore, err := restored.Last(ctx, m.on.Engine)
	if err != nil || restore.AwaitsRecovery { // the recovery may replace what a response would add to a journal
		return err
	}
	listing, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	names, err := m.ListFiles(listing)
	wasRestored, hasReadAll := !restore.At.IsZero(), err == nil
	for _, name := range names {
		isDue := !m.handled[name] && m.settling[name] == nil && !m.on.Now().Before(m.retryAt[name])
		if !isDue || ctx.Err() != nil {
			continue
		}
		if failure := m.fetch(ctx, name, wasRestored); failure != nil { // one bad file must not hold up the others
			err, m.failedAt[name] = cmp.Or(err, failure), cmp.Or(m.failedAt[name], m.on.Now())
			hasReadAll = hasReadAll && m.on.Now().Sub(m.failedAt[name]) > fetchGrace
		}
	}
	if !hasReadAll {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(m.settling)) {
		err = cmp.Or(err, m.finish(ctx, name, m.settling[name], wasRestored))
		delete(m.settling, name)
	}
	return err
}

func (m mailbox) marker(name string) register.Register {
	return m.register(apiFetched, digest([]byte(name)))
}

func (m mailbox) fetch(ctx context.Context, name string, wasRestored bool) error {
	entries, err := m.marker(name).Read(ctx)
	if m.handled[name] = len(entries) > 0; m.handled[name] || err != nil {
		return err
	}
	request, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	file, err := m.FetchFile(request, name)
	if err != nil {
		return fmt.Errorf("%.100q: %w", name, err)
	}
	file.Name = cmp.Or(file.Name, name)
	f := &fetched{file: file}
	if err := m.readFile(ctx, file, &f.handling); err != nil {
		return err
	}
	if len(f.settlements) > 0 {
		m.settling[name] = f
		return nil
	}
	return m.finish(ctx, name, f, wasRestored)
}

func (m mailbox) finish(ctx context.Context, name string, f *fetched, wasRestored bool) error {
	if err := m.settle(ctx, &f.handling); err != nil {
		return err
	}
	if len(f.problems) > 0 {
		if wasRestored && m.retryAt[name].IsZero() {
			m.retryAt[name] = m.on.Now().Add(auditTime)
			return nil
		}
		if err := m.keep(ctx, f.file, f.problem()); err != nil {
			return err
		}
	}
	return m.marker(name).Append(ctx, register.Pin())
}
