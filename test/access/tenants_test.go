//go:build integration || slow

package access

import (
	"bufio"
	"context"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// reads returns a request for each route that reads, with each of some ids in its path.
func reads(ids ...string) (requests []string) {
	for _, pattern := range slices.Sorted(maps.Keys(auth.HTTPRules)) {
		if a := auth.HTTPRules[pattern].Action; a != auth.Read && a != auth.ReadActions && a != auth.ReadPayments && a != auth.Query {
			continue
		}
		for _, id := range ids {
			requests = append(requests, wildcard.ReplaceAllString(pattern, id))
		}
	}
	for _, id := range ids {
		for _, path := range []string{"search?q=", "variables?businessKey=", "tasks?businessKey=", "batch?batchId=", "batch/detail?batchId=", "transfers?reference="} {
			requests = append(requests, "GET /api/v1/"+path+id)
		}
	}
	return slices.Compact(append(requests, "GET /api/v1/transfers?page=0&size=9", "GET /api/v1/transfers?total=true", "GET /api/v1/search?q="+greenPhone))
}

func (h *hub) read(user, request string) response {
	body := ""
	if strings.HasPrefix(request, "POST /v2") {
		body = "{}"
	} else if strings.HasPrefix(request, "POST") {
		body = `{"payeePartyIds":["` + bluePhone + `"]}`
	}
	return h.as(user, request, body, "Platform-TenantId", "greenbank")
}

// activity gives greenbank a payment, a batch and an action.
func (h *hub) activity() (transaction, instance, batch, action string) {
	transaction, instance = h.pay("first")
	rows := "id,request_id,payment_mode,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier," +
		"amount,currency,note,payee_dfsp_id\r\n" +
		"1,r1,closedloop,MSISDN," + greenPhone + ",MSISDN," + bluePhone + ",1.00,USD,rent,bluebank\r\n"
	form := "--b\r\nContent-Disposition: form-data; name=\"data\"; filename=\"rows.csv\"\r\n\r\n" + rows + "\r\n--b--\r\n"
	created := h.as("green-client", "POST /batchtransactions", form,
		"Content-Type", "multipart/form-data; boundary=b", "Platform-TenantId", "greenbank", "X-CorrelationID", "batch")
	batch = regexp.MustCompile(`[0-9a-f-]{36}`).FindString(h.want(http.StatusAccepted, created).body)
	testkit.Eventually(h.t, "the client downloads its batch's result", func() bool {
		got := h.as("green-client", "GET /api/v1/batches/"+batch+"/result.csv", "")
		return strings.Contains(got.body, "COMMITTED")
	})
	action = h.want(http.StatusAccepted, h.as("blue-operator", "POST /api/v1/transfers/"+transaction+"/refund", `{"reason":"duplicate"}`)).field("action", "id")
	time.Sleep(2 * time.Second)
	return transaction, instance, batch, action
}

func TestTenantSeesNothingOfAnother(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t), "--operations.fourEyes", "refund")
		time.Sleep(time.Second)
		empty := map[string]response{}
		for _, request := range reads("1") {
			empty[request] = h.read("red-operator", request)
		}
		transaction, instance, batch, action := h.activity()
		for request, before := range empty {
			if after := h.read("red-operator", request); after != before && !strings.HasSuffix(request, "/overview") {
				t.Errorf("%s changed with other tenants' activity:\n%.300s\n%.300s", request, before.body, after.body)
			}
		}
		for user, want := range map[string]string{"red-operator": "0", "green-operator": "2", "operator": "2"} {
			overview := h.want(http.StatusOK, h.as(user, "GET /api/v1/overview", ""))
			if overview.field("payments", "COMMITTED") != want || overview.field("volumes", "total", "committed") != want {
				t.Errorf("the overview of %s: %.400s", user, overview.body)
			}
		}
		key, err := strconv.ParseInt(instance, 10, 64)
		h.must(err)
		shown := 0
		for _, id := range []string{transaction, instance, batch, action, strconv.FormatInt(key+1, 10)} {
			unknown := "9" + id[1:]
			if id[0] == '9' {
				unknown = "8" + id[1:]
			}
			if number, err := strconv.ParseInt(id, 10, 64); err == nil { // another long number could be masked as a card's
				unknown = strconv.FormatInt(number+1_000_000, 10)
			}
			for _, request := range reads(id) {
				for _, user := range []string{"red-operator", "red-client"} {
					got, absent := h.read(user, request), h.read(user, strings.ReplaceAll(request, id, unknown))
					if got.status != absent.status || strings.ReplaceAll(got.body, id, unknown) != absent.body || got.status >= 500 {
						t.Errorf("%s tells %s that it exists: %d %.200s", request, user, got.status, got.body)
					}
				}
				if strings.Contains(h.read("green-operator", request).body, greenPhone) {
					shown++
				}
				if got := h.read("viewer", request).body; strings.Contains(got, greenPhone) || strings.Contains(got, bluePhone) {
					t.Errorf("%s shows a viewer a phone number: %.300s", request, got[max(0, strings.Index(got, "2771")-80):])
				}
			}
		}
		if shown < 20 {
			t.Errorf("only %d reads show the tenant its own payment", shown)
		}
	})
}

func TestTenantActsOnlyOnItsOwn(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t), "--operations.fourEyes", "refund")
		transaction, instance, batch, action := h.activity()
		const reason = `{"reason":"test"}`
		for _, c := range []struct {
			user, request, body string
			want                int
		}{
			{"red-client", "POST /channel/transfer", transferBody, 403},
			{"red-client", "GET /channel/transfer/" + transaction, "", 403},
			{"red-operator", "POST /api/v1/transfers/" + transaction + "/refund", reason, 404},
			{"red-operator", "POST /api/v1/transfers/x/refund", `{"reason":"test","tenantId":"bluebank"}`, 403},
			{"green-operator", "POST /api/v1/transfers/" + transaction + "/refund", reason, 403}, // a refund is the payee's money
			{"red-operator", "POST /api/v1/instances/" + instance + "/cancel", reason, 404},
			{"blue-operator", "GET /api/v1/instances/" + instance, "", 404},
			{"red-operator", "POST /api/v1/inbox/x/dismiss", reason, 403},
			{"red-operator", "POST /api/v1/reconciliations", `{"tenantId":"greenbank","date":"2000-01-01"}`, 403},
			{"red-operator", "GET /api/v1/day-closes/greenbank", "", 403},
			{"red-operator", "POST /api/v1/day-closes/greenbank/2000-01-01/sign", reason, 403},
			{"viewer", "POST /api/v1/day-closes/greenbank/2000-01-01/sign", reason, 403},
			{"red-operator", "GET /api/v1/overview?tenant=greenbank", "", 403},
			{"red-operator", "GET /api/v1/ledgers/greenbank/accounts", "", 403},
			{"red-operator", "POST /api/v1/rails/greenbank/simrail/pause", reason, 403},
			{"red-operator", "GET /api/v1/submissions/greenbank/bank/S1", "", 403},
			{"red-operator", "POST /api/v1/submissions/greenbank/bank/S1/download", "{}", 403},
			{"red-operator", "POST /api/v1/rails/greenbank/bank/responses", reason, 403},
			{"red-operator", "POST /api/v1/places/greenbank/confirm-move", reason, 403},
			{"red-operator", "POST /api/v1/transfers/" + transaction + "/assign", `{"reason":"test","account":"a"}`, 404},
			{"red-operator", "POST /api/v1/batches/" + batch + "/reject", "", 404},
			{"red-operator", "POST /v2/process-instances/" + instance + "/cancellation", "", 403},
			{"red-operator", "POST /v2/user-tasks/" + instance + "/completion", "{}", 404},
			{"red-approver", "POST /api/v1/actions/" + action + "/approve", reason, 404},
			{"operator", "POST /api/v1/actions/" + action + "/refuse", reason, 403},
			{"viewer", "POST /api/v1/actions/" + action + "/approve", reason, 403},
			{"blue-approver", "POST /api/v1/actions/" + action + "/approve", reason, 200},
		} {
			if got := h.as(c.user, c.request, c.body, "Platform-TenantId", "greenbank", "X-CorrelationID", c.request); got.status != c.want {
				t.Errorf("%s by %s: %d, want %d: %.200s", c.request, c.user, got.status, c.want, got.body)
			}
		}
		testkit.Eventually(h.t, "the tenant's actions list the refund", func() bool {
			return strings.Contains(h.as("blue-approver", "GET /api/v1/actions?state=DONE", "").body, action)
		})
	})
}

func TestEventsAreOfOwnTenantsAndEndWithTheToken(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		listen := func(user string) <-chan string {
			r, err := http.NewRequestWithContext(context.Background(), http.MethodGet, "http://"+h.HTTP+"/api/v1/events", nil)
			h.must(err)
			r.Header.Set("Authorization", "Bearer "+h.idp.Token(user))
			got, err := http.DefaultClient.Do(r)
			h.must(err)
			all := make(chan string, 1)
			go func() {
				defer got.Body.Close()
				text, _ := bufio.NewReader(got.Body).ReadString(0) // to the end
				all <- text
			}()
			return all
		}
		green, red := listen("green-viewer"), listen("red-operator")
		transaction, _ := h.pay("first")
		if own, other := <-green, <-red; !strings.Contains(own, transaction) || strings.Contains(other, "changed") {
			t.Errorf("greenbank's events:\n%s\nredbank's:\n%s", own, other)
		}
	})
}
