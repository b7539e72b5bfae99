//go:build slow

package access

import (
	"encoding/base64"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// A request may allocate a fixed amount for the values that the limits allow, and a multiple of its size for copies of its bytes. Both
// count garbage and the client too.
const (
	fixedAllocation   = 96 << 20
	allocationPerByte = 24
	maxErrorResponse  = 64 << 10
	// maxCPUTime is a latency mark for one request.
	maxCPUTime = 2 * time.Second
)

// filling builds a part of a body that has about the given size.
type filling func(size int) string

func repeated(before, item, after string) filling {
	return func(size int) string { return before + strings.Repeat(item, size/len(item)) + after }
}

func manyMembers(size int) string {
	var text strings.Builder
	for i := 0; text.Len() < size; i++ {
		fmt.Fprintf(&text, `"%x":0,`, i)
	}
	return "{" + text.String() + `"":0}`
}

var emptyObjects = repeated("[", "{},", "{}]")

func (f filling) within(before, after string) filling {
	return func(size int) string { return before + f(size) + after }
}

// fillings returns a body for each array and map of a schema, by its path. The body has nothing but that collection.
func (file openAPI) fillings(schema map[string]any) map[string]filling {
	all := map[string]filling{}
	properties := file.at(schema, "properties")
	switch kind := file.at(schema)["type"]; {
	case kind == "array":
		all["[]"] = emptyObjects
		for path, f := range file.fillings(file.at(schema, "items")) {
			all["[0]"+path] = f.within("[", "]")
		}
	case kind == "object" && properties == nil:
		all["{}"] = manyMembers
	}
	for name := range properties {
		for path, f := range file.fillings(file.at(properties, name)) {
			all["."+name+path] = f.within(`{"`+name+`":`, "}")
		}
	}
	return all
}

const batchHeader = "request_id,payment_mode,payer_identifier_type,payer_identifier," +
	"payee_identifier_type,payee_identifier,amount,currency\n"

// undocumentedFillings are those that no schema shows: of files, of /v2, and of arrays that are just within their limit.
func undocumentedFillings() map[string]map[string]filling {
	encoded := func(f filling) filling {
		return func(size int) string { return base64.StdEncoding.EncodeToString([]byte(f(size))) }
	}
	statement := func(f filling) filling {
		return encoded(f).within(`{"tenantId":"greenbank","statement":{"content":"`, `"}}`)
	}
	rows := func(row string) filling {
		return func(int) string { return `{"payments":[` + strings.Repeat(row+",", 9_999) + row + "]}" }
	}
	return map[string]map[string]filling{
		"POST /v1/batches": {
			"empty rows":   rows("{}"),
			"invalid rows": rows(`{"from":{"type":0,"id":0,"name":0,"a":0},"to":{"type":0,"id":0,"name":0,"a":0},"amount":0,"currency":0}`),
		},
		"POST /api/v1/batches": {"wide row": encoded(repeated(batchHeader, ",", "")).within(`{"tenantId":"greenbank","content":"`, `"}`)},
		"POST /api/v1/statements/preview": {
			"wide row":   statement(repeated("id,amount,currency\n", ",", "")),
			"deep XML":   statement(repeated("<Document>", "<a>", "")),
			"attributes": statement(repeated("<Document ", `a="" `, "/>")),
		},
		"POST /v2/process-instances/1/modification": {"instructions": emptyObjects.within(`{"activateInstructions":`, "}")},
		"POST /v2/process-instances/search":         {"sort": emptyObjects.within(`{"sort":`, "}")},
	}
}

var takesBody = regexp.MustCompile(`^(POST |PUT |PATCH |/)`)

func TestNoBodyCostsFarMoreMemoryThanItsSize(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		token := h.tokenOfEveryRole()
		documented, undocumented := map[string]map[string]filling{}, undocumentedFillings()
		h.eachDocumentedRequest(func(request string, file openAPI, schema map[string]any) { documented[request] = file.fillings(schema) })
		for _, request := range []string{"POST /v1/batches", "POST /api/v1/batches/1/retry", "POST /batchtransactions"} {
			if len(documented[request]) == 0 {
				t.Errorf("no array was found in the schema of %s", request)
			}
		}
		for _, pattern := range slices.Sorted(maps.Keys(auth.HTTPRules)) {
			if !takesBody.MatchString(pattern) {
				continue
			}
			request := requestFor(pattern)
			send := func(body string) response {
				return h.send(http.DefaultClient, h.HTTP, request, body,
					"Authorization", token, "Platform-TenantId", "greenbank", "X-CorrelationID", "worst", "Idempotency-Key", "worst")
			}
			size := 60 << 10
			for _, larger := range []int{250 << 10, 1000 << 10, 2 << 20} {
				if send(strings.Repeat("?", larger)).status == http.StatusRequestEntityTooLarge {
					break
				}
				size = larger
			}
			fillings := map[string]filling{"an unknown array": emptyObjects.within(`{"unknown":`, "}")}
			maps.Copy(fillings, documented[request])
			maps.Copy(fillings, undocumented[request])
			for name, fill := range fillings {
				body := fill(size)
				var before, after runtime.MemStats
				runtime.ReadMemStats(&before)
				began := cpuTime(h)
				got := send(body)
				if took := cpuTime(h) - began; testkit.TooSlow(took, maxCPUTime) {
					t.Errorf("%s, %s: %d KiB take %v of CPU time", request, name, len(body)>>10, took)
				}
				runtime.ReadMemStats(&after)
				allocated := int(after.TotalAlloc - before.TotalAlloc)
				if allocated > fixedAllocation+allocationPerByte*len(body) || len(got.body) > maxErrorResponse {
					t.Errorf("%s, %s: %d KiB allocate %d MiB, and get a response of %d KiB",
						request, name, len(body)>>10, allocated>>20, len(got.body)>>10)
				}
			}
		}
	})
}
