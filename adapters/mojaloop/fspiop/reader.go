package fspiop

import (
	"bytes"
	"encoding/json"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/payhub/payhub/internal/platform/canonical"
	"github.com/payhub/payhub/internal/platform/jsonlimit"
)

// reader reads one body: each part is checked as it is taken, and the first problem is kept. Members are found by their exact names
// and, as with JSON.parse, of two with one name the last counts; encoding/json's own structs would take other spellings as well.
type reader struct {
	version Version
	problem *Error
}

// node is one place of a body: a value that may be missing, and the way to it.
type node struct {
	r       *reader
	path    string
	value   any
	present bool
}

// bodyLimits fit a bulk of 1,000 quotes with every extension list filled.
var bodyLimits = jsonlimit.Limits{Depth: 1_000, Items: 100_000, Members: 100_000, Values: 500_000}

// decode reads a body with what knows its shape. Errors: 3104 too large, 3102 empty, 3101 no JSON object, else the shape's first.
func decode[T any](version Version, body []byte, shape func(*reader, node) T) (T, *Error) {
	var zero T
	if len(body) > MaxBodyBytes {
		return zero, NewError(CodeTooLargePayload, "the body is larger than 5 MiB")
	}
	if len(bytes.TrimSpace(body)) == 0 {
		return zero, NewError(CodeMissingElement, "the body is missing")
	}
	if !utf8.Valid(body) {
		return zero, NewError(CodeMalformedSyntax, "the body is not UTF-8")
	}
	if exceeded := bodyLimits.Check(body); exceeded != nil {
		return zero, NewError(CodeTooLargePayload, "the body "+exceeded.Reason)
	}
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	var value any
	if err := decoder.Decode(&value); err != nil {
		return zero, NewError(CodeMalformedSyntax, "the body is not JSON: "+err.Error())
	}
	if _, err := decoder.Token(); err != io.EOF {
		return zero, NewError(CodeMalformedSyntax, "the body is not JSON: it has trailing data")
	}
	if _, ok := value.(map[string]any); !ok {
		return zero, NewError(CodeMalformedSyntax, "the body is not a JSON object")
	}
	r := &reader{version: version}
	result := shape(r, node{r: r, value: value, present: true})
	if r.problem != nil {
		return zero, r.problem
	}
	return result, nil
}

// Encode writes a body in the form in which it is signed and sent: canonical JSON.
func Encode(body any) ([]byte, error) { return canonical.JSON(body) }

// fail keeps the first problem.
func (r *reader) fail(code string, n node, what string) {
	if r.problem == nil {
		path := n.path
		if utf8.RuneCountInString(path) > 80 {
			path = Shorten(path, 80)
		}
		r.problem = NewError(code, path+" "+what)
	}
}

// required is a member that must be there.
func (n node) required(name string) node {
	m := n.optional(name)
	if n.present && !m.present {
		n.r.fail(CodeMissingElement, m, "is missing")
	}
	return m
}

// optional is a member that may be there. That n is an object is checked here: everything that has members is read by them.
func (n node) optional(name string) node {
	path := name
	if n.path != "" {
		path = n.path + "." + name
	}
	m := node{r: n.r, path: path}
	if !n.present {
		return m
	}
	object, ok := n.value.(map[string]any)
	if !ok {
		n.r.fail(CodeValidation, n, "is not an object")
		return m
	}
	m.value, m.present = object[name]
	return m
}

// elements are those of an array with least to most of them; too many are 3103.
func (n node) elements(least, most int) []node {
	if !n.present {
		return nil
	}
	array, ok := n.value.([]any)
	switch {
	case !ok:
		n.r.fail(CodeValidation, n, "is not an array")
		return nil
	case len(array) < least:
		n.r.fail(CodeMissingElement, n, "has fewer than "+strconv.Itoa(least)+" elements")
		return nil
	case len(array) > most:
		n.r.fail(CodeTooManyElements, n, "has more than "+strconv.Itoa(most)+" elements")
		return nil
	}
	nodes := make([]node, len(array))
	for i, value := range array {
		nodes[i] = node{r: n.r, path: n.path + "[" + strconv.Itoa(i) + "]", value: value, present: true}
	}
	return nodes
}

// text is a string for which ok holds; what says what it should be. A missing one is "".
func (n node) text(ok func(string) bool, what string) string {
	if !n.present {
		return ""
	}
	s, is := n.value.(string)
	if !is {
		n.r.fail(CodeValidation, n, "is not a string")
		return ""
	}
	if !ok(s) {
		n.r.fail(CodeValidation, n, "is not "+what)
		return ""
	}
	return s
}

// object is a part that is not looked into, as canonical JSON.
func (n node) object() json.RawMessage {
	if !n.present {
		return nil
	}
	if _, ok := n.value.(map[string]any); !ok {
		n.r.fail(CodeValidation, n, "is not an object")
		return nil
	}
	text, err := canonical.JSON(n.value)
	if err != nil {
		n.r.fail(CodeMalformedSyntax, n, "is not JSON")
	}
	return text
}

// length is a string of least to most characters.
func (n node) length(least, most int) string {
	return n.text(func(s string) bool { return between(s, least, most) },
		"a string of "+strconv.Itoa(least)+" to "+strconv.Itoa(most)+" characters")
}

// one is a string of an enumeration.
func (n node) one(of []string) string {
	return n.text(func(s string) bool { return slices.Contains(of, s) }, "one of "+strings.Join(of, ", "))
}

// list reads each element of an array.
func list[T any](nodes []node, read func(node) T) []T {
	if nodes == nil {
		return nil
	}
	all := make([]T, 0, len(nodes))
	for _, n := range nodes {
		all = append(all, read(n))
	}
	return all
}

// maybe reads a part that may be missing: nil then.
func maybe[T any](n node, read func(node) T) *T {
	if !n.present {
		return nil
	}
	part := read(n)
	return &part
}

// The formats.

func (n node) id() string {
	// The reference SDK sends the ids of 2.0 in every version.
	return n.text(func(s string) bool { return IsCorrelationID(V2_0, s) }, "an id (a UUID in lower case, or a ULID)")
}

func (n node) fsp() string { return n.length(1, maxFSPID) }

func (n node) dateTime() string {
	return n.text(func(s string) bool { _, ok := ParseDateTime(s); return ok }, "a time such as 2016-05-24T08:38:08.699Z")
}

func (n node) condition() string {
	return n.text(IsCondition, "43 characters of base64url without padding")
}

func (n node) packet() string { return n.text(IsPacket, "an ILP packet in base64url") }

func (n node) name() string { return n.text(IsName, "a name of letters, digits and . , ' -") }

func (n node) currency() string { return n.text(IsCurrency, "a currency of ISO 4217") }

func (r *reader) money(n node) Money {
	return Money{
		Currency: n.required("currency").currency(),
		Amount:   n.required("amount").text(IsAmount, "an amount such as 10.5 (no sign, no last zero, at most four decimals)"),
	}
}

func (r *reader) extensions(n node) *ExtensionList {
	return maybe(n, func(n node) ExtensionList {
		return ExtensionList{Extension: list(n.required("extension").elements(1, maxExtensions), func(n node) Extension {
			return Extension{Key: n.required("key").length(1, maxExtensionKey), Value: n.required("value").length(1, maxExtensionValue)}
		})}
	})
}

func (r *reader) errorInformation(n node) ErrorInformation {
	return ErrorInformation{
		ErrorCode:        n.required("errorCode").text(codePattern.MatchString, "a code of four digits"),
		ErrorDescription: n.required("errorDescription").length(1, maxDescription),
		ExtensionList:    r.extensions(n.optional("extensionList")),
	}
}
