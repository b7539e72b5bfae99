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
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/hub/internal/records/restored"
)

// MessageResponse is the name in the inbox of a response that is unreadable, or that has parts which fit nothing.
const MessageResponse = "rail.response"

// Exception has the variables of a [MessageResponse].
type Exception struct {
	File   string `json:"file"`
	FileID string `json:"fileId,omitempty"`
	Reason string `json:"reason"`
	// Cause is empty for a response with parts that fit nothing.
	Cause string `json:"cause,omitempty"`
	// Payments has the ids of the first ones that it is about, and Count is the number of all.
	Payments []string `json:"transactionIds,omitempty"`
	Count    int      `json:"count,omitempty"`
}

// The causes of an [Exception].
const (
	CauseUnreadable = "unreadable"
	CausePayeeCheck = "payee-check"
)

// ErrNoFiles means that a rail's submissions are requests, and not files.
var ErrNoFiles = errors.New("the rail exchanges no files")

// exchanger returns the rail, and whether it exchanges files.
func (q *Queue) exchanger(can rail.Capabilities) (rail.FileExchanger, bool) {
	exchanger, exchanges := q.on.Rail.(rail.FileExchanger)
	return exchanger, exchanges && !can.Submissions.NoFiles
}

// applyFile handles a file by itself.
func (q *Queue) applyFile(ctx context.Context, file rail.File, h *handling) error {
	if err := q.readFile(ctx, file, h); err != nil {
		return err
	}
	return q.settle(ctx, h)
}

// readFile handles the responses of a file.
func (q *Queue) readFile(ctx context.Context, file rail.File, h *handling) error {
	can, err := q.capabilities(ctx)
	if err != nil {
		return err
	}
	exchanger, exchanges := q.exchanger(can)
	if !exchanges {
		return ErrNoFiles
	}
	responses, err := parse(exchanger, file)
	if errors.Is(err, rail.ErrReaderUnavailable) {
		return err
	}
	if err != nil {
		h.cause = CauseUnreadable
		h.complain("it cannot be read: %s", shorten(err.Error()))
		return q.contestOpen(ctx, q.on.Now(), h)
	}
	h.isFile = true
	isBooked := func(r rail.Response) bool { return r.Booked }
	statuses := slices.DeleteFunc(slices.Clone(responses), isBooked)
	entries := slices.DeleteFunc(responses, func(r rail.Response) bool { return !r.Booked })
	for _, r := range append(statuses, entries...) { // What an entry means depends on the rejections.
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
func (q *Queue) keep(ctx context.Context, file rail.File, about Exception) (err error) {
	var raw contract.RawMessage
	about.File = shorten(file.Name)
	if len(file.Content) > 0 {
		if about.FileID, err = q.putBlob(ctx, file.Content[:min(len(file.Content), rail.MaxFileSize)]); err != nil {
			return err
		}
		raw.Body = fmt.Sprintf("The file is at /api/v1/rails/%s/%s/responses/%s", q.on.Place.Tenant, q.on.Place.Rail, about.FileID)
	}
	variables, _ := json.Marshal(about) // strings
	id := cmp.Or(about.FileID, digest(variables))
	_, err = q.callbacks.Receive(ctx, contract.Inbound{
		Tenant: q.on.Place.Tenant, Channel: "rail", Source: q.on.Place.Rail, Name: MessageResponse, Key: id, ID: id, Variables: variables,
		Raw: raw, Facts: contract.Facts{State: "needs an operator"},
	})
	return err
}

// File returns a file that was uploaded, or kept for an operator. It decrypts the file if it can, because operators lack the rail's key.
func (q *Queue) File(ctx context.Context, id string) ([]byte, error) {
	content, err := q.getBlob(ctx, id)
	if decrypter, decrypts := q.on.Rail.(rail.Decrypter); decrypts && err == nil {
		if plain, unopened := decrypter.Decrypt(content); unopened == nil {
			return plain, nil
		}
	}
	return content, err
}

// UnusableKeys returns each use for which the rail has no valid key after some time.
func (q *Queue) UnusableKeys(after time.Duration) []rail.KeyUse {
	if checker, hasKeys := q.on.Rail.(rail.KeyChecker); hasKeys {
		return checker.UnusableKeys(q.on.Now().Add(after))
	}
	return nil
}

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
		err = q.keep(ctx, file, h.exception())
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
	contradicted: "paid as before, and each opens an exception",
	creditedBack: "rejected as before, because their debits are credited back",
	knownReturn:  "before, because their returns are known",
	awaitsCredit: "rejected but unconfirmed, and as in doubt unless their debits are credited back within two banking days",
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
