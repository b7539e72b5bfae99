//go:build integration || slow

package actions

import (
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// groupsByPower are tried in this order for the lowest one that may request an action.
var groupsByPower = []string{
	"viewer@greenbank", "payment-client@greenbank", "viewer", "approver", "deployer", "operator@greenbank", "operator", "administrator",
}

// walk takes one action from its dry run to its result.
type walk struct {
	*scene
	actionCase actionCase
	request    request
	maker      user
	id         string
	// seen has the sections of the golden file.
	seen map[string]any
}

func (w *walk) run() {
	if strings.HasPrefix(w.request.route, "POST /api/v1/") { // The other entrances have no dry run.
		_, w.seen["dryRun"] = w.sendAsLowest(request{w.request.route + "?dryRun=true", w.request.body})
	}
	w.checkRequestOfAnotherTenant()
	w.requestAction()
	w.checkRepeat(false)
	w.checkAccessOfAnotherTenant()
	w.checkSelfApproval()
	leaks := w.leaks()

	w.do(checker, approval(w.id))
	record := w.awaitResult(w.id)
	if record.field("state") != "DONE" || record.field("action.kind") != string(w.actionCase.kind) {
		w.Errorf("the approved action is %v", record)
	}
	catchUp()
	leaks = append(leaks, w.leaks()...)
	if len(leaks) > 0 {
		w.Errorf("a viewer sees %q", leaks)
	}
	w.checkRepeat(true)

	w.seen["record"] = record.Body
	w.compare(w.withPlaceholders())
}

// sendAsLowest returns the first group that is not denied a request, and its response.
func (w *walk) sendAsLowest(r request) (group string, got response) {
	for _, group = range groupsByPower {
		if got = w.send(w.token(maker(group)), w.name, r); !isDenied(got) {
			break
		}
	}
	return group, got
}

func (w *walk) requestAction() {
	group, got := w.sendAsLowest(w.request)
	w.maker, w.id = maker(group), actionID(got)
	if w.id == "" || w.show(w.id).field("state") != "WAITING" {
		w.Fatalf("%s does not wait for an approval: %v", w.request.route, got)
	}
	catchUp()
	w.seen["request"] = map[string]any{"route": w.request.route, "body": decode(w.request.body)}
	w.seen["id"], w.seen["lowestRole"], w.seen["response"], w.seen["requestHash"] = w.id, group, got, w.describeHash()
	if w.ignoresKey() || w.actionCase.kind == contract.ActionEngine {
		return
	}
	changed := w.send(w.token(w.maker), w.name, request{w.request.route, strings.Replace(w.request.body, "{", "{ ", 1)})
	w.seen["statusOfChangedBody"] = changed.Status
}

// ignoresKey reports whether the entrance gives every request a random action id.
func (w *walk) ignoresKey() bool {
	return strings.HasPrefix(w.request.route, "POST /channel/") || strings.HasPrefix(w.request.route, "POST /batchtransactions/")
}

// describeHash says what the stored hash is the SHA-256 of, because the hash itself changes with the ids in the request.
// It returns a hash of any other form as it is.
func (w *walk) describeHash() string {
	stored, r := w.storedHash(), w.request
	forms := map[string]string{"": "", "{method} {path}\x00{body}": r.route + "\x00" + r.body}
	operations := []string{"CANCEL_PROCESS_INSTANCE", "RESOLVE_INCIDENT", "MODIFY_PROCESS_INSTANCE", "MIGRATE_PROCESS_INSTANCE"}
	for _, operation := range operations {
		forms[operation+"{body}"] = operation + r.body
	}
	for form, text := range forms {
		if sum := sha256.Sum256([]byte(text)); base64.StdEncoding.EncodeToString(sum[:]) == stored {
			return "sha256(" + form + ")"
		}
	}
	return stored
}

func (w *walk) storedHash() string {
	files, err := filepath.Glob(filepath.Join(w.hub.exports, "*", "*"))
	w.must(err)
	for _, file := range files {
		text, err := os.ReadFile(file)
		w.must(err)
		for line := range strings.Lines(string(text)) {
			if strings.Contains(line, `"idempotencyKey":"`+w.id+`"`) {
				return field(decode(line), "value.bodyHash")
			}
		}
	}
	w.Fatalf("the creation of the action is not in %v", files)
	return ""
}

func (w *walk) checkRepeat(hasRun bool) {
	got := w.send(w.token(w.maker), w.name, w.request)
	id := actionID(got)
	if w.actionCase.kind == contract.ActionEngine && hasRun { // The approval permits one repeat of the command.
		w.succeeded(w.request, got)
		if again := w.send(w.token(w.maker), w.name, w.request); actionID(again) == "" || actionID(again) == w.id {
			w.Errorf("a second use of the approval gets %v", again)
		}
		return
	}
	switch {
	case !w.ignoresKey() && id != w.id:
		w.Errorf("a repeat gets %.300s; the action has run: %t", got, hasRun)
	case w.ignoresKey() && !hasRun && got.Status != http.StatusConflict:
		w.Errorf("a second request while the first waits gets %.300s", got)
	}
	if id != "" && id != w.id {
		w.do(checker, refusal(id))
	}
}

func (w *walk) checkRequestOfAnotherTenant() {
	got := w.try(member("operator@bluebank"), w.request)
	if isDenied(got) {
		return
	}
	// The filter of a batch operation finds only the caller's instances.
	if id := got.field("batchOperationKey"); id == "" || w.show(id).field("action.targets.0") != "" {
		w.Errorf("the request of another tenant's operator gets %v", got)
	}
}

func (w *walk) checkAccessOfAnotherTenant() {
	stranger := user{"stranger", []string{"operator@bluebank", "approver@bluebank"}}
	for _, r := range []request{get("/api/v1/actions/" + w.id), approval(w.id), refusal(w.id)} {
		if got := w.try(stranger, r); !isDenied(got) {
			w.Fatalf("for another tenant, %s gets %v", r.route, got)
		}
	}
	if item := w.listed(stranger); item != nil {
		w.Errorf("another tenant lists %s", encode(item))
	}
}

func (w *walk) checkSelfApproval() {
	got := w.try(maker("approver"), approval(w.id))
	if got.Status != http.StatusConflict || w.show(w.id).field("state") != "WAITING" {
		w.Fatalf("the maker's own approval gets %v", got)
	}
}

// listed returns the action as a user's list has it, or nil.
func (w *walk) listed(u user) any {
	items := w.do(u, get("/api/v1/actions?limit=1000&kind="+string(w.actionCase.kind))).items()
	if i := slices.IndexFunc(items, func(item any) bool { return field(item, "action.id") == w.id }); i >= 0 {
		return items[i]
	}
	return nil
}

// leaks returns each piece of personal data that a viewer sees in the action or in the list, with the text before it.
func (w *walk) leaks() (found []string) {
	viewer := member("viewer")
	item := w.listed(viewer)
	if item == nil {
		w.Errorf("a viewer's list lacks the action")
	}
	for _, text := range []string{w.do(viewer, get("/api/v1/actions/"+w.id)).String(), encode(item)} {
		text = volatile.ReplaceAllString(text, "*") // A random value may contain a short marker by chance.
		for _, personal := range personalData {
			if at := strings.Index(text, personal); at >= 0 {
				found = append(found, text[max(0, at-40):at+len(personal)])
			}
		}
	}
	return slices.Compact(found)
}
