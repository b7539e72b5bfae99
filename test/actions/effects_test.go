//go:build integration || slow

package actions

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func TestEveryActionDoesWhatItsPreviewSays(t *testing.T) {
	server, databases := ledgertest.PostgresFor(t), 0
	for entrance, byCommand := range map[string]bool{"cli": true, "api": false} {
		for kind, cases := range selectedByHub(t, walked(byCommand)) {
			databases++
			database := fmt.Sprint("site_", databases)
			if err := server.Exec(t.Context(), "CREATE DATABASE "+database); err != nil {
				t.Fatal(err)
			}
			hubtest.Run(t, entrance+"/"+kind.String(), func(t *testing.T) {
				h := install(t, cases, strings.Replace(server.URL(""), "/postgres?", "/"+database+"?", 1))
				for _, c := range cases {
					h.play(c.name, func(s *scene) {
						(&trial{scene: s, outcome: outcomes[c.name], kind: c.kind, request: c.prepare(s), byCommand: byCommand}).run()
					})
				}
			})
		}
	}
}

// walked returns the cases that have an outcome. A command calls the API, so the API by itself gets only the first case of each kind.
func walked(byCommand bool) (cases []actionCase) {
	for _, c := range table {
		isVariant := slices.ContainsFunc(cases, func(earlier actionCase) bool { return earlier.kind == c.kind })
		if c.hub != sharedHub { // Those that need a hub without payments share one, because a site takes long to install.
			c.hub = idleHub
		}
		if _, hasOutcome := outcomes[c.name]; hasOutcome && (byCommand || !isVariant) {
			cases = append(cases, c)
		}
	}
	return cases
}

// trial takes one action on a site from its preview to its effect.
type trial struct {
	*scene
	outcome   outcome
	kind      contract.ActionKind
	request   request
	byCommand bool
	maker     user
}

func (t *trial) run() {
	catchUp()
	before := t.balances()
	preview := t.preview()
	for _, sign := range t.outcome.signs {
		t.awaitSign(sign, false)
	}
	id := t.submit()
	if waiting := t.show(id); waiting.field("state") == "WAITING" {
		t.checkUnchanged(before)
		t.approve(id)
	} else if t.kind != contract.ActionRevokeKey {
		t.Errorf("it has needed no approver: %v", waiting)
	}
	record := t.awaitResult(id)
	if record.field("state") != "DONE" || record.field("action.kind") != string(t.kind) {
		t.Fatalf("the action is %v", record)
	}
	if t.kind == contract.ActionEngine { // The approval permits one repeat of the command.
		t.repeat()
	} else if stored := lookUp(record.Body, "action.typedEffect"); encode(stored) != encode(lookUp(preview, "typedEffect")) {
		t.Errorf("the approver has seen %s, and the preview was %s", encode(stored), encode(preview))
	}
	for _, sign := range t.outcome.signs {
		t.awaitSign(sign, true)
	}
	if changes := t.awaitMovements(preview, before); len(changes)+len(t.outcome.signs) == 0 {
		t.Errorf("nothing shows its effect: give its outcome a sign")
	}
}

// preview finds the user who may request the action, and returns the preview of the API. That of the command must be the same.
func (t *trial) preview() any {
	t.maker = staff
	if t.kind == contract.ActionEngine { // The engine's API has no dry run.
		return nil
	}
	dryRun := request{t.request.route + "?dryRun=true", t.request.body}
	got := t.try(t.maker, dryRun)
	if got.Status == http.StatusForbidden {
		t.maker = administrator
		got = t.try(t.maker, dryRun)
	}
	preview := t.succeeded(dryRun, got).Body
	if !t.byCommand {
		return preview
	}
	printed := decode(t.scene.run(t.token(t.maker), t.commandLine("--dry-run", "-o", "json")...).Out)
	for _, name := range []string{"kind", "targets", "approval", "typedEffect"} {
		if encode(lookUp(printed, name)) != encode(lookUp(preview, name)) {
			t.Errorf("the command previews %s, and the API %s", encode(printed), encode(preview))
			break
		}
	}
	return preview
}

// printedAction matches the id in the hint for the approver, or in the first line about an action.
var printedAction = regexp.MustCompile(`action approve ([0-9a-f-]{36})|(?m)^[a-z-]+ ([0-9a-f-]{36}): DONE`)

func (t *trial) submit() (id string) {
	var output string
	switch {
	case !t.byCommand:
		got := t.try(t.maker, t.request)
		id, output = actionID(got), got.String()
	case t.kind == contract.ActionEngine:
		output = t.attempt(t.token(t.maker), t.commandLine()...).Err
	default:
		got := t.scene.run(t.token(t.maker), t.commandLine("--reason", "a test")...)
		output = got.Out + got.Err
	}
	if match := printedAction.FindStringSubmatch(output); id == "" && match != nil {
		id = cmp.Or(match[1], match[2])
	}
	if id == "" {
		t.Fatalf("the request names no action: %s", output)
	}
	return id
}

func (t *trial) approve(id string) {
	if t.byCommand {
		t.scene.run(t.token(checker), "action", "approve", id, "--reason", "a test")
	} else {
		t.do(checker, approval(id))
	}
}

func (t *trial) repeat() {
	if t.byCommand {
		t.scene.run(t.token(t.maker), t.commandLine()...)
	} else {
		t.do(t.maker, t.request)
	}
}

func (t *trial) commandLine(flags ...string) (args []string) {
	for word := range strings.FieldsSeq(t.outcome.command) {
		args = append(args, t.expand(word))
	}
	return append(args, flags...)
}

var placeholder = regexp.MustCompile(`\{@?[\w.]+\}`)

// expand replaces the placeholders that [outcome] describes.
func (t *trial) expand(text string) string {
	return placeholder.ReplaceAllStringFunc(text, func(found string) string {
		segments := strings.Split(t.request.route, "/")
		name, isFile := strings.CutPrefix(strings.Trim(found, "{}"), "@")
		value := map[string]string{"case": t.name, "id": segments[len(segments)-2]}[name]
		if value = cmp.Or(value, field(decode(t.request.body), name)); value == "" {
			t.Fatalf("the request has no %s", found)
		}
		if isFile {
			return t.write(cmp.Or(field(decode(t.request.body), "name"), name), fileContent(value))
		}
		return value
	})
}

// awaitSign waits until a sign shows the state from before the action, or from after it.
func (t *trial) awaitSign(s sign, isAfter bool) {
	text, isWanted := t.expand(s.text), isAfter != s.goes
	if s.path == atProvider {
		if _, isCalled := t.hub.providerCalls.Load(text); isCalled != isWanted {
			t.Errorf("the provider has got %s: %t (after the action: %t)", text, isCalled, isAfter)
		}
		return
	}
	what := fmt.Sprintf("%s: %t (after the action: %t)", text, isWanted, isAfter)
	t.poll(t.expand(s.path), what, func(r response) bool {
		return r.Status == http.StatusOK && strings.Contains(r.String(), text) == isWanted
	})
}

func (t *trial) checkUnchanged(before balances) {
	catchUp()
	if changes := t.balances().since(before); len(changes) > 0 {
		t.Errorf("before the approval, the balances have changed by %v", changes)
	}
}

// awaitMovements waits until the balances have changed as the preview said, and returns those changes.
func (t *trial) awaitMovements(preview any, before balances) (changes balances) {
	var problem string
	for range 10 {
		time.Sleep(2 * time.Second) // A payment that the action has started may move more than the preview said.
		changes = t.balances().since(before)
		if problem = t.outcome.disagreement(preview, changes); problem == "" {
			return changes
		}
	}
	t.Errorf("the balances have changed by %v: %s; the preview was %s", changes, problem, encode(lookUp(preview, "typedEffect")))
	return changes
}
