package api

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/internal/platform/fastjson"
)

var numericAmount = regexp.MustCompile(`"amount":[-0-9]`)

// quoteAmount turns the JSON number at a path of a canonical object into a string of its digits. No float is involved.
func quoteAmount(object []byte, path ...string) []byte {
	if !numericAmount.Match(object) {
		return object
	}
	var members map[string]json.RawMessage
	_ = json.Unmarshal(object, &members) // another kind of value has no members
	switch value := members[path[0]]; {
	case len(value) == 0:
		return object
	case len(path) > 1:
		members[path[0]] = quoteAmount(value, path[1:]...)
	case value[0] == '-', '0' <= value[0] && value[0] <= '9':
		// Programs write a whole amount as 500.0, also in a currency without decimal places.
		members[path[0]] = fmt.Appendf(nil, "%q", bytes.TrimSuffix(value, []byte(".0")))
	}
	quoted, _ := json.Marshal(members) // they were read from JSON
	return quoted
}

// warnOfUnread names the fields of an accepted request that only a tenant's flow may read, such as executionDate. own are those that
// have the name of one of ours, and known are the types that the hub has read the body into.
func warnOfUnread(answer reply, body []byte, own []string, known ...any) reply {
	unread, _ := fastjson.Decode[map[string]json.RawMessage](body) // it is canonical
	for _, k := range known {
		for _, f := range jsonFields(reflect.TypeOf(k)) {
			delete(unread, f.name)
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
