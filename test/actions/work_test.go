//go:build integration || slow

package actions

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// workCase closes one item from the list of work.
type workCase struct {
	name, kind string
	rail       railKind
	// open causes the item, and returns a text that only this item has.
	open func(*scene) string
	// offers are all that an operator gets. The first is taken, with the inputs.
	offers string
	inputs map[string]any
}

func lastSegment(path string) string { return path[strings.LastIndex(path, "/")+1:] }

var workCases = []workCase{
	{
		name: "doubt", kind: "doubts", rail: silentRail, offers: "decide:done decide:rejected decide:retry",
		open: func(s *scene) string { return s.payOut("IN_DOUBT") },
	},
	{name: "exception", kind: "exceptions", offers: "settle:dismiss settle:attach", open: (*scene).unmatchedMessage},
	{
		name: "break", kind: "breaks", rail: payingRail,
		offers: "book:credit book:charge book:match book:return book:transfer book:write-off settle:dismiss",
		open:   func(s *scene) string { return s.breakOfRow("7.00") }, inputs: map[string]any{"account": "green-shop"},
	},
	{name: "task", kind: "tasks", offers: "complete-task", open: (*scene).userTask},
	{name: "incident", kind: "incidents", offers: "retry", open: func(s *scene) string { return s.incident().key }},
	{
		name: "assigned", kind: "suspense", rail: payingRail, offers: "assign refund", inputs: map[string]any{"account": "green-1"},
		open: func(s *scene) string { return s.receive("zq-mistyped") },
	},
	{
		name: "refunded", kind: "suspense", rail: payingRail, offers: "refund assign",
		open: func(s *scene) string { return s.receive("zq-mistyped") },
	},
	{
		name: "recovered", kind: "receivables", rail: payingRail, offers: "recover write-off", inputs: map[string]any{"account": "green-1"},
		open: (*scene).receivable,
	},
	{name: "written-off", kind: "receivables", rail: payingRail, offers: "write-off recover", open: (*scene).receivable},
	{name: "draft", kind: "batches", offers: "approve-batch reject-batch", open: func(s *scene) string { return s.draft("1") }},
	{
		name: "duplicate", kind: "batches", offers: "reject-batch approve-batch approve-new-rows",
		open: func(s *scene) string { return s.duplicateBatch("2") },
	},
	{name: "left-unpaid", kind: "failedRows", offers: "dismiss-rows retry-rows", open: (*scene).failedBatch},
	{name: "retried", kind: "failedRows", offers: "retry-rows dismiss-rows", open: (*scene).failedBatch},
	{name: "paused", kind: "railsPaused", rail: payingRail, offers: "resume-rail", open: func(s *scene) string {
		s.act(s.onRail("pause"))
		return "greenbank/paused"
	}},
	{
		name: "submission", kind: "submissions", rail: fileRail,
		offers: "decide-submission:done decide-submission:received decide-submission:rejected decide-submission:resend upload-response",
		open:   func(s *scene) string { return lastSegment(s.submitted("IN_DOUBT")) },
	},
	{name: "statement", kind: "statements", rail: payingRail, offers: "accept-statement", open: func(s *scene) string {
		run, _ := s.upload("8.00")
		return lastSegment(run)
	}},
}

// failedBatch returns a batch whose only row is for more than its payer has.
func (s *scene) failedBatch() string {
	return s.do(client, post("/v1/batches", `{"payments":[`+orderToShop(fmt.Sprint(90_000+len(s.name)))+`]}`)).field("id")
}

// mainOffers has the offer that the evidence favours, by case. The other cases have none.
var mainOffers = map[string]string{
	"break": "book:credit", "task": "complete-task", "incident": "retry", "assigned": "assign", "refunded": "assign", "recovered": "recover",
	"written-off": "recover", "draft": "approve-batch", "duplicate": "approve-new-rows", "left-unpaid": "retry-rows", "retried": "retry-rows",
	"submission": "upload-response", "statement": "accept-statement",
}

const oneUserTask = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0"
targetNamespace="t"><process id="review" isExecutable="true"><startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="check"/>
<userTask id="check"><extensionElements><z:userTask/></extensionElements></userTask></process></definitions>`

// userTask returns the key of an instance that waits for a user.
func (s *scene) userTask() string {
	engine, err := hubtest.Dial(s.hub.Addresses.GRPC, sdk.WithToken(s.token(member("hub"))))
	s.must(err)
	defer engine.Close()
	_, err = engine.Deploy(s.Context(), sdk.Resource{Name: "review.bpmn", Content: []byte(oneUserTask)})
	s.must(err)
	catchUp()
	return s.do(member("hub"), post("/v2/process-instances", `{"processDefinitionId":"review"}`)).field("processInstanceKey")
}

const workItems = "/api/v1/work/items"

// awaitWork returns the id of the item of a kind that has a text.
func (s *scene) awaitWork(kind, text string) string {
	s.Helper()
	items := s.await(workItems+"?kind="+kind, text).items()
	return field(items[slices.IndexFunc(items, func(item any) bool { return strings.Contains(encode(item), text) })], "id")
}

// offersOf returns the offers that a user gets for an item, by id.
func (s *scene) offersOf(u user, id string) map[string]any {
	s.Helper()
	got, offers := s.do(u, get(workItems+"?id="+id)), map[string]any{}
	if got.field("items.0.unchecked") != "" || got.field("unreadable.0") != "" {
		s.Errorf("the list is incomplete: %v", got)
	}
	list, _ := lookUp(got.Body, "items.0.offers").([]any)
	for _, offer := range list {
		offers[field(offer, "id")] = offer
	}
	return offers
}

func (s *scene) expectOffers(u user, id, want string) map[string]any {
	s.Helper()
	offers := s.offersOf(u, id)
	if got := slices.Sorted(maps.Keys(offers)); !slices.Equal(got, slices.Sorted(strings.FieldsSeq(want))) {
		s.Fatalf("%s offers %v to %v, want %q", id, got, u, want)
	}
	return offers
}

// requestOf completes an offer as a client does.
func requestOf(offer any, inputs map[string]any) request {
	body := maps.Clone(lookUp(offer, "body").(map[string]any))
	for _, name := range lookUp(offer, "inputs").([]any) {
		body[name.(string)] = inputs[name.(string)]
	}
	if lookUp(offer, "needsReason") == true {
		body["reason"] = "a test"
	}
	return request{field(offer, "method") + " " + field(offer, "path"), encode(body)}
}

func TestAnItemOfEachKindIsClosedFromTheList(t *testing.T) {
	hubtest.Run(t, "with every approval", func(t *testing.T) {
		var rails []actionCase
		for _, c := range workCases {
			rails = append(rails, actionCase{name: c.name, rail: c.rail})
		}
		h := startHub(t, rails, everyKind())
		var described *openapi3.T
		h.play("the description", func(s *scene) {
			var err error
			described, err = openapi3.NewLoader().LoadFromData([]byte(encode(s.do(staff, get("/api/v1/openapi.json")).Body)))
			s.must(err)
		})
		for _, c := range workCases {
			h.play(c.name, func(s *scene) {
				id := s.awaitWork(c.kind, c.open(s))
				s.must(described.Components.Schemas["WorkList"].Value.VisitJSON(s.do(staff, get(workItems)).Body))
				s.checkOtherUsers(id)
				s.takeOffer(id, c)
				s.poll(workItems+"?id="+id, "lost the item", func(r response) bool { return len(r.items()) == 0 })
			})
		}
	})
}

func (s *scene) checkOtherUsers(id string) {
	tenant := s.do(staff, get(workItems+"?id="+id)).field("items.0.tenantId")
	if tenant != "" && !slices.ContainsFunc(s.do(staff, get(workItems+"?tenant="+tenant)).items(), hasID(id)) {
		s.Errorf("the list of %s lacks its item %s", tenant, id)
	}
	s.expectOffers(member("viewer"), id, "")
	s.expectOffers(user{"stranger", []string{"viewer", "operator@bluebank", "approver@bluebank"}}, id, "")
	if got := s.do(member("operator@bluebank"), get(workItems+"?id="+id)); len(got.items()) > 0 {
		s.Errorf("another tenant lists %v", got)
	}
	seen := volatile.ReplaceAllString(s.do(member("viewer"), get(workItems)).String(), "*")
	for _, personal := range personalData {
		if strings.Contains(seen, personal) || !strings.Contains(seen, `"summary"`) {
			s.Errorf("a viewer sees no item, or sees %q: %s", personal, seen)
		}
	}
}

func hasID(id string) func(item any) bool {
	return func(item any) bool { return field(item, "id") == id }
}

func (s *scene) takeOffer(id string, c workCase) {
	offers := s.expectOffers(staff, id, c.offers)
	for name, offer := range offers {
		if isMain := lookUp(offer, "main") == true; isMain != (name == mainOffers[c.name]) {
			s.Errorf("%s is the main offer: %t", name, isMain)
		}
		if r := requestOf(offer, nil); lookUp(offer, "needsReason") == true && field(offer, "inputs.0") == "" {
			s.do(staff, request{r.route + "?dryRun=true", r.body})
		}
	}
	taken := strings.Fields(c.offers)[0]
	got := s.do(staff, requestOf(offers[taken], c.inputs))
	if waits := got.field("state") == "WAITING"; waits != lookUp(offers[taken], "approval") {
		s.Fatalf("the offer %s gets %v", encode(offers[taken]), got)
	}
	if got.field("state") != "WAITING" {
		return
	}
	approval := s.awaitWork("approvals", got.field("action.id"))
	s.checkOtherUsers(approval)
	isAboutAPlace := c.kind == "railsPaused" || c.kind == "submissions"
	if listed := s.do(staff, get(workItems)).items(); !isAboutAPlace && slices.ContainsFunc(listed, hasID(id)) {
		s.Errorf("%s is listed beside the approval that would close it", id)
	}
	s.expectOffers(maker("operator", "approver"), approval, "refuse")
	if !isAboutAPlace && s.offersOf(staff, id)[taken] != nil { // The store has no name for a place.
		s.Errorf("%s is still offered while it waits for its approval", taken)
	}
	s.do(checker, requestOf(s.expectOffers(checker, approval, "approve refuse")["approve"], nil))
	if got = s.awaitResult(got.field("action.id")); got.field("state") != "DONE" {
		s.Fatalf("the offer ends as %v", got)
	}
}

func TestStaffSeeTheirTenantsDeliveriesMaskedByRole(t *testing.T) {
	hubtest.Run(t, "of one payment", func(t *testing.T) {
		startHub(t, []actionCase{{name: "doubt", rail: silentRail}}, "").play("doubt", func(s *scene) {
			path := "/api/v1/webhooks/greenbank/" + s.webhook(s.token(client)) + "/deliveries"
			id := s.payOut("IN_DOUBT")
			s.await(path+"?state=succeeded", id)
			if got := s.do(member("operator@greenbank"), get(path)).String(); !strings.Contains(got, wallet) {
				s.Errorf("an operator does not see the payee: %s", got)
			}
			masked := s.do(member("viewer"), get(path))
			want := `{"amount":"10","currency":"USD","id":"` + id + `","state":"IN_DOUBT"}`
			if data := encode(lookUp(masked.Body, "items.0.event.data")); data != want {
				s.Errorf("a viewer sees %s", data)
			}
			for who, path := range map[string]string{"operator@bluebank": path, "operator": strings.Replace(path, "greenbank", "bluebank", 1)} {
				if got := s.try(member(who), get(path)); !isDenied(got) {
					s.Errorf("%s gets %v for %s", who, got, path)
				}
			}
		})
	})
}

func TestOpenWorkIsAnnouncedMeasuredAndSigned(t *testing.T) {
	hubtest.Run(t, "across a restart", func(t *testing.T) {
		var mu sync.Mutex
		var notices []string
		receiver := hubtest.NewServer(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			mu.Lock()
			defer mu.Unlock()
			notices = append(notices, encode(lookUp(decode(string(body)), "data")))
		}))
		h := startHub(t, []actionCase{{}}, "")
		h.flags = append(h.flags, "--operations.notify.webhook", receiver.URL, "--operations.notify.link", "https://hub.example/console/",
			"--operations.notify.overdueAfter", "30m", "--connectors.webhook.key", incomingKey)
		runFor := func(d time.Duration) {
			h.End(syscall.SIGTERM)
			h.start(h.Data)
			time.Sleep(d)
		}
		h.play("notices", func(s *scene) {
			item := s.awaitWork("exceptions", s.unmatchedMessage())
			runFor(3 * time.Minute)
			runFor(40 * time.Minute)
			const link = `{"link":"https://hub.example/console/",`
			want := []string{link + `"new":{"exceptions":1},"overdue":{}}`, link + `"new":{},"overdue":{"exceptions":1}}`}
			mu.Lock()
			if !slices.Equal(notices, want) {
				s.Errorf("the notices are %q, want %q", notices, want)
			}
			mu.Unlock()
			if age := s.metric(`payhub_work_oldest_seconds{kind="exceptions"}`); age < 43*60 || age > 60*60 {
				s.Errorf("the oldest exception is %v s old", age)
			}

			s.reconcile()
			s.act(withReason("/api/v1/day-closes/greenbank/" + today + "/sign"))
			if listed := s.command("work", "list", "--tenant", "greenbank"); !strings.Contains(listed, "settle:attach(target) settle:dismiss") {
				s.Errorf("payhub work list prints %s", listed)
			}
			s.command("work", "do", item, "settle:dismiss", "--reason", "a test")
			s.await(workItems, `"items":[]`)
			day := s.do(staff, get("/api/v1/day-closes/greenbank/"+today))
			named := fmt.Sprintf(`{"count":1,"items":[{"id":%q,"since":9`, item) // The fake clock is in the year 2000.
			if got := encode(lookUp(day.Body, "openWork")); !strings.HasPrefix(got, named) {
				s.Errorf("the signature names %s", got)
			}
		})
	})
}

func (s *scene) metric(series string) (value float64) {
	r, err := http.NewRequestWithContext(s.Context(), http.MethodGet, "http://"+s.hub.Addresses.Management+"/metrics", nil)
	s.must(err)
	r.Header.Set("Authorization", "Bearer "+s.token(staff))
	got, err := http.DefaultClient.Do(r)
	s.must(err)
	defer got.Body.Close()
	text, err := io.ReadAll(got.Body)
	s.must(err)
	_, sample, _ := strings.Cut(string(text), "\n"+series)
	_, err = fmt.Sscan(sample, &value)
	s.must(err)
	return value
}
