package api

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/hub/internal/orders/jsonbody"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

// warnOfUnread names the fields of an accepted request that only a tenant's flow may read, such as executionDate. own are those that
// have the name of one of ours, and known are the types that the hub has read the body into.
func warnOfUnread(answer reply, body []byte, own []string, known ...any) reply {
	unread, _ := fastjson.Decode[map[string]json.RawMessage](body) // it is canonical
	for _, k := range known {
		for _, name := range jsonbody.FieldNames(k) {
			delete(unread, name)
		}
	}
	names := slices.Concat(slices.Sorted(maps.Keys(unread)), own)
	if len(names) == 0 {
		return answer
	}
	return warn(answer, "these fields have no effect unless the flow reads them: "+strings.Join(names, ", "))
}

func warn(answer reply, text string) reply {
	if answer.problem == nil {
		answer.header.Add(headerWarning, fmt.Sprintf("299 payhub %+.300q", text))
	}
	return answer
}
