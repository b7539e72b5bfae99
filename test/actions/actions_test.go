//go:build integration || slow

package actions

import (
	"cmp"
	"flag"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

var selected = flag.String("cases", "", "run only the cases whose names match this regular expression")

func TestEveryKindHasACase(t *testing.T) {
	for _, kind := range contract.ActionKinds() {
		if !slices.ContainsFunc(walked(false), func(c actionCase) bool { return c.kind == kind }) {
			t.Errorf("the kind %s has no case: add one to cases_test.go, and its outcome to outcomes_test.go", kind)
		}
	}
	if len(walked(true)) != len(outcomes) {
		t.Error("an outcome has the name of no case")
	}
}

// everyKind lists all kinds for operations.fourEyes.
func everyKind() string {
	var names []string
	for _, kind := range contract.ActionKinds() {
		names = append(names, string(kind))
	}
	return strings.Join(names, ", ")
}

// selectedByHub groups the cases that the flag -cases selects.
func selectedByHub(t *testing.T, cases []actionCase) map[hubKind][]actionCase {
	wanted, byHub := regexp.MustCompile(*selected), map[hubKind][]actionCase{}
	if !slices.ContainsFunc(table, func(c actionCase) bool { return wanted.MatchString(c.name) }) {
		t.Fatalf("no case matches %s", wanted)
	}
	for _, c := range cases {
		if wanted.MatchString(c.name) {
			byHub[c.hub] = append(byHub[c.hub], c)
		}
	}
	return byHub
}

func (k hubKind) String() string { return cmp.Or(string(k), "shared") }

// onEachHub starts each hub that the selected cases need.
func onEachHub(t *testing.T, fourEyes string, test func(*hub, []actionCase)) {
	for kind, cases := range selectedByHub(t, table) {
		hubtest.Run(t, kind.String(), func(t *testing.T) { test(startHub(t, cases, fourEyes), cases) })
	}
}

var approvalHint = regexp.MustCompile(`payhub action approve ([0-9a-f-]{36})`)

// actionID returns the action that the response of any entrance names, or "".
func actionID(r response) string {
	if hint := approvalHint.FindStringSubmatch(r.field("detail")); hint != nil {
		return hint[1]
	}
	return cmp.Or(r.field("action.id"), r.field("actionId"), r.field("batchOperationKey"))
}

func (s *scene) show(id string) response {
	s.Helper()
	return s.do(staff, get("/api/v1/actions/"+id))
}

func isDenied(r response) bool {
	return r.Status == http.StatusForbidden || r.Status == http.StatusNotFound
}

func TestEveryActionKeepsItsSafeguardsAndItsRecord(t *testing.T) {
	onEachHub(t, everyKind(), func(h *hub, cases []actionCase) {
		for _, c := range cases {
			h.play(c.name, func(s *scene) {
				w := &walk{scene: s, actionCase: c, request: c.prepare(s), seen: map[string]any{}}
				w.run()
			})
		}
	})
}

// TestApprovalOfKindsThatAreNotListed records whether an action waits without maker-checker, and with it for another kind only.
func TestApprovalOfKindsThatAreNotListed(t *testing.T) {
	for section, fourEyes := range map[string]string{"withoutFourEyes": "", "withFourEyesForOthers": "delete-backup"} {
		t.Run(section, func(t *testing.T) {
			onEachHub(t, fourEyes, func(h *hub, cases []actionCase) {
				for _, c := range cases {
					if !c.onlyIfListed {
						h.play(c.name, func(s *scene) { s.compare(map[string]any{section: s.approvalOf(c.prepare(s))}) })
					}
				}
			})
		})
	}
}

func (s *scene) approvalOf(r request) map[string]any {
	got := s.try(staff, r)
	id := actionID(got)
	if id == "" { // Some entrances record no action if none needs an approval.
		return map[string]any{"status": s.succeeded(r, got).Status, "needsApproval": false}
	}
	return map[string]any{"status": got.Status, "needsApproval": lookUp(s.show(id).Body, "action.approval")}
}

func TestARefusalSurvivesARestore(t *testing.T) {
	onEachHub(t, everyKind(), func(h *hub, cases []actionCase) {
		waiting := map[string]string{}
		for _, c := range cases {
			h.play(c.name, func(s *scene) {
				got := s.try(staff, c.prepare(s))
				if actionID(got) == "" {
					s.Fatalf("the request gets %v", got)
				}
				waiting[c.name] = actionID(got)
			})
		}
		h.play("the restore", func(s *scene) {
			s.backUp()
			for _, id := range waiting {
				s.do(checker, refusal(id))
			}
			s.restore()
			for name, id := range waiting {
				if got := s.show(id); got.field("state") != "WAITING" {
					s.Errorf("the backup does not have %s as waiting: %v", name, got)
				}
			}
			s.act(withReason("/api/v1/recovery"))
		})
		for name, id := range waiting {
			h.play(name, func(s *scene) {
				if got := s.try(checker, approval(id)); got.Status != http.StatusConflict {
					s.Errorf("after the recovery, the approval of the refused action gets %v", got)
				}
				if got := s.show(id); !contract.ActionState(got.field("state")).Final() || got.field("actionResult.items") != "" {
					s.Errorf("after the recovery, the refused action is %v", got)
				}
			})
		}
	})
}
