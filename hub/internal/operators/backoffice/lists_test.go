package backoffice_test

import (
	"encoding/csv"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/internal/ops"
)

func TestAPaymentWithAllThatIsKnown(t *testing.T) {
	d := newDesk(t)
	var detail backoffice.TransferDetail
	d.call("GET", "/api/v1/transfers/"+stuck, "").json(t, &detail)
	if detail.State != "RESERVED" || len(detail.Steps) != 1 || len(detail.Instances) != 2 || len(detail.Incidents) != 1 || detail.Incidents[0].InstanceKey != 250 {
		t.Errorf("%+v", detail)
	}
	var instance backoffice.InstanceDetail
	d.call("GET", "/api/v1/instances/200", "").json(t, &instance)
	if len(instance.Variables) != 2 || string(instance.Variables[0].Value) != `"hello"` || len(instance.Called) != 1 || instance.Called[0].Key != 250 {
		t.Errorf("%+v", instance)
	}
	var history ops.List[ops.Event]
	d.call("GET", "/api/v1/instances/200/history", "").json(t, &history)
	if len(history.Items) != 3 || history.Items[0].Kind != ops.Entered {
		t.Errorf("%+v", history)
	}
}

func TestWhatIsFound(t *testing.T) {
	d := newDesk(t)
	for query, want := range map[string]string{
		"transfers?state=COMMITTED": paid, "transfers?state=IN_DOUBT,ABORTED": doubted, "transfers?party=%3Dcmd()": paid, "transfers?requests=true": `"items":[]`, "transfers?error=not+known": doubted, "transfers?to=1970-01-01T00:00:01.5Z": paid,
		"search?q=" + paid[:8]: paid, "search?q=ledger": `"incidentKey":"41"`, "incidents?processInstanceKey=250": `"incidentKey":"40"`,
		"definitions?latest=true": `"name":"Pay"`, "definitions/7": `"elements":`, "instances?state=INCIDENT": `"processInstanceKey":"250"`, "overview": `"openIncidents":2`,
		"errorcode/INSUFFICIENT_FUNDS": `"recoverable":true`, "errorcode/filter?by=recoverable&value=true": "TIMEOUT", "job-types": `"items":`,
	} {
		got := d.call("GET", "/api/v1/"+query, "")
		if got.status != 200 || !strings.Contains(got.text, want) || strings.Contains(query, "state=COMM") && strings.Contains(got.text, stuck) {
			t.Errorf("%s: %d %s, want %s in it", query, got.status, got.text, want)
		}
	}
}

// A model is somebody else's text: no browser may take it for a page.
func TestAModelIsNoPage(t *testing.T) {
	got := newDesk(t).call("GET", "/api/v1/definitions/7/xml", "")
	h := got.header
	if got.status != 200 || got.text != `<a onload="alert(1)"/>` || !strings.HasPrefix(h.Get("Content-Type"), "application/xml") ||
		!strings.Contains(h.Get("Content-Security-Policy"), "sandbox") || h.Get("X-Content-Type-Options") != "nosniff" {
		t.Errorf("%d %v %s", got.status, h, got.text)
	}
}

func TestADownloadHasNoFormulas(t *testing.T) {
	got := newDesk(t).call("GET", "/api/v1/transfers.csv?currency=USD", "")
	rows, err := csv.NewReader(strings.NewReader(got.text)).ReadAll()
	if err != nil || len(rows) != 4 || !strings.HasPrefix(got.header.Get("Content-Type"), "text/csv") {
		t.Fatalf("%v %d %s", err, got.status, got.text)
	}
	last := rows[3]
	if last[0] != paid || last[7] != "'+27710101999" || last[9] != "'=cmd()" {
		t.Errorf("%q", last)
	}
}

// The form of Payment Hub EE's operations-app: paths, parameters, the page and the names of fields.
func TestThePaymentHubEEForm(t *testing.T) {
	d := newDesk(t)
	const green = "Platform-TenantId: greenbank"
	var page struct {
		Content       []map[string]any `json:"content"`
		TotalElements int              `json:"totalElements"`
		TotalPages    int              `json:"totalPages"`
		Last          bool             `json:"last"`
	}
	d.call("GET", "/api/v1/transfers?page=1&size=2&sortedBy=startedAt&sortedOrder=ASC", "", green).json(t, &page)
	if page.TotalElements != 3 || page.TotalPages != 2 || !page.Last || len(page.Content) != 1 || page.Content[0]["transactionId"] != doubted || page.Content[0]["status"] != "UNKNOWN" {
		t.Errorf("%+v", page)
	}
	for query, want := range map[string]int{
		"status=COMPLETED": 1, "status=IN_PROGRESS": 1, "payerPartyId=%252B27710101999": 3, "direction=OUTGOING": 3, "direction=INCOMING": 0, "amount=10.5": 3,
		"startFrom=1970-01-01+00:00:02": 2, "clientCorrelationId=order-1": 3, "payeeDfspId=bluebank": 3, "transactionId=" + paid: 1,
	} {
		page.TotalElements = -1
		got := d.call("GET", "/api/v1/transfers?page=0&size=20&"+query, "", green)
		if got.json(t, &page); page.TotalElements != want {
			t.Errorf("%s: %d %s, want %d", query, got.status, got.text, want)
		}
	}
	d.call("GET", "/api/v1/transfers?page=0&size=20", "", "Platform-TenantId: bluebank").json(t, &page)
	if page.Content[0]["direction"] != "INCOMING" {
		t.Errorf("the payee's institution sees %v", page.Content[0])
	}
	d.call("POST", "/api/v1/transfers", `{"requestIds":["`+paid+`"]}`, green).json(t, &page)
	if page.TotalElements != 1 || page.Content[0]["status"] != "COMPLETED" {
		t.Errorf("states of many: %+v", page)
	}
	var detail struct {
		Transfer  map[string]any   `json:"transfer"`
		Tasks     []map[string]any `json:"tasks"`
		Variables []map[string]any `json:"variables"`
	}
	d.call("GET", "/api/v1/transfer/100", "", green).json(t, &detail)
	if detail.Transfer["workflowInstanceKey"] != "100" || len(detail.Tasks) != 1 || detail.Tasks[0]["elementId"] != "task" || detail.Variables[0]["value"] != "hello" {
		t.Errorf("%+v", detail)
	}
	var lists [][]map[string]any
	d.call("GET", "/api/v1/variables?businessKey="+paid+"&businessKeyType=transactionId", "", green).json(t, &lists)
	if len(lists) != 1 || lists[0][0]["name"] != "note" {
		t.Errorf("%+v", lists)
	}
	for path, status := range map[string]int{
		"transfers?page=0": http.StatusBadRequest, "batch/detail": http.StatusBadRequest, "batch?batchId=7": http.StatusNotFound,
	} {
		if got := d.call("GET", "/api/v1/"+path, ""); got.status != status {
			t.Errorf("%s: %d %s, want %d", path, got.status, got.text, status)
		}
	}
	if got := d.call("POST", "/api/v1/transactionRequests?command=export", `{"transactionId":["none"]}`, green); got.status != 404 {
		t.Errorf("nothing to export: %d %s", got.status, got.text)
	}
}

// Whatever is put into a parameter, it is refused or finds nothing; it never runs, and never comes back as it was.
func TestBadInputInEveryParameter(t *testing.T) {
	d := newDesk(t)
	doc := described(t, d)
	for path, item := range doc.Paths.Map() {
		if item.Get == nil || strings.HasSuffix(path, "/events") {
			continue
		}
		target := concrete(path)
		for _, p := range item.Get.Parameters {
			if p.Value.In != "query" {
				continue
			}
			for _, bad := range []string{"'%20OR%201=1%20--", "%22%3E%3Cscript%3Ealert(1)%3C/script%3E", strings.Repeat("9", 5000), "%00%FF", "-1"} {
				got := d.call("GET", target+"?"+p.Value.Name+"="+bad, "", "Platform-TenantId: greenbank")
				if got.status >= 500 && got.status != http.StatusNotImplemented || strings.Contains(got.text, "<script") {
					t.Errorf("%s?%s=%.40s: %d %.200s", target, p.Value.Name, bad, got.status, got.text)
				}
			}
		}
		if got := d.call("GET", target+"?typo=1", "", "Platform-TenantId: greenbank"); got.status == 200 {
			t.Errorf("%s takes a parameter that it does not know: %s", target, got.text)
		}
	}
	if got := d.call("GET", "/api/v1/transfers", ""); got.status != 200 || !strings.Contains(got.text, paid) {
		t.Errorf("afterwards: %d %s", got.status, got.text)
	}
}
