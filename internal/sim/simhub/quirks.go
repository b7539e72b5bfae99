package simhub

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/iso20022"
)

// withQuirks rewrites an encoded message of the switch with the deviations of Mojaloop's services. They are the fault Quirks and not the
// default, because a DFSP that follows the API may reject them.
func withQuirks(h *Hub, m Message) Message {
	path, _ := fspiop.SplitPath(m.Path) // compose has checked it
	m = m.copied()
	uri := m.Path
	switch {
	case path.Resource == fspiop.BulkTransfers:
		if path.IsError {
			m.Body = withStackTrace(m.Body)
		}
		m.Body = unsorted(m.Body)
		if m.Method == http.MethodPut {
			uri = "/" + m.Header.Get(fspiop.HeaderDestination) + uri
		}
		if m.expiredBulk {
			m.Header.Set("Content-Type", strings.Replace(m.Header.Get("Content-Type"), "bulkTransfers", "transfers", 1))
		}
	case path.Resource == fspiop.Transfers && iso20022.HasMediaType(m.Header):
		m.Body = unsorted(m.Body)
	case path.Resource == fspiop.FXTransfers && m.Method == http.MethodPatch:
		m.Body = bytes.Replace(m.Body, []byte(`"conversionState"`), []byte(`"transferState"`), 1)
	default:
		return m
	}
	signed := m // it shares the headers
	signed.Path = uri
	signed.sign(h.signer())
	return m
}

// withStackTrace gives an error the extension "cause", which is longer than the API allows.
func withStackTrace(body []byte) []byte {
	var e fspiop.ErrorBody
	_ = json.Unmarshal(body, &e) // the switch has encoded it
	cause := fspiop.Extension{Key: "cause", Value: "Error" + strings.Repeat("\n    at handler (handler.js:1:1)", 10)}
	e.ErrorInformation.ExtensionList = &fspiop.ExtensionList{Extension: []fspiop.Extension{cause}}
	body, _ = fspiop.Encode(e) // it has only strings
	return body
}

// unsorted reverses the members of a JSON object. Its signature then fails at a DFSP that sorts a body before it verifies.
func unsorted(body []byte) []byte {
	var object map[string]json.RawMessage
	_ = json.Unmarshal(body, &object) // the switch has encoded it
	var members []string
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(object))) {
		members = append(members, `"`+name+`":`+string(object[name]))
	}
	return []byte("{" + strings.Join(members, ",") + "}")
}
