package faultproxy

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Exchange is a request that the proxy has forwarded.
type Exchange struct {
	Method, URL, Host string
	Header            http.Header
	Body              []byte
	At                time.Time
	// Status and Response are the provider's own. Status is 0 without a response.
	Status   int
	Response []byte
	// Fault names what the adapter got in its place, if anything. Altered is true if that fault has rewritten a part of the response.
	Fault   string
	Altered bool
}

func (e Exchange) address() *url.URL {
	address, _ := url.Parse(e.URL) // It was written from a URL.
	return address
}

// Route returns the method and the path. The query may hold a key.
func (e Exchange) Route() string { return e.Method + " " + e.address().Path }

// template is the route without its ids.
func (e Exchange) template() string {
	segments := strings.Split(e.address().Path, "/")
	for i, segment := range segments {
		if (field{value: segment}).isID() {
			segments[i] = "…"
		}
	}
	return e.Method + " " + strings.Join(segments, "/")
}

// Accepted reports whether the provider has responded with a success.
func (e Exchange) Accepted() bool { return e.Status/100 == 2 }

// Refused reports whether the provider's status shows that it has not executed the request. After a 5xx or no response, it may have.
func (e Exchange) Refused() bool { return e.Status/100 == 3 || e.Status/100 == 4 }

// field is a value of a message. Only those of JSON and of forms have a name.
type field struct{ name, value string }

func (f field) label() string { return cmp.Or(f.name, "the path or the body") }

var (
	word = regexp.MustCompile(`[\w.+-]+`)
	form = regexp.MustCompile(`^[^\s<=&]+=[^\s<]*$`)
)

func (e Exchange) fields() []field { return append(listed(e.address().Query()), parse(e.Body)...) }

// located returns the fields with the segments of the path.
func (e Exchange) located() []field {
	all := e.fields()
	for segment := range strings.SplitSeq(e.address().Path, "/") {
		all = append(all, field{value: segment})
	}
	return all
}

func (e Exchange) headers() []field { return listed(url.Values(e.Header)) }

func listed(values url.Values) (all []field) {
	for _, name := range slices.Sorted(maps.Keys(values)) {
		all = append(all, field{name, values.Get(name)})
	}
	return all
}

func parse(body []byte) (all []field) {
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	var document any
	if json.Valid(body) && decoder.Decode(&document) == nil {
		return flatten("", document)
	}
	if values, err := url.ParseQuery(string(body)); err == nil && form.Match(body) {
		return listed(values)
	}
	for _, value := range word.FindAllString(string(body), -1) {
		all = append(all, field{value: value})
	}
	return all
}

var statusName = regexp.MustCompile(`(?i)(status|state)$`)

// Statuses returns the values that the provider's response has in fields with a name such as "status".
func (e Exchange) Statuses() (values []string) {
	for _, f := range parse(e.Response) {
		if statusName.MatchString(f.name) {
			values = append(values, f.value)
		}
	}
	return values
}

func flatten(name string, value any) (all []field) {
	switch value := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			all = append(all, flatten(strings.TrimPrefix(name+"."+key, "."), value[key])...)
		}
	case []any:
		for _, item := range value {
			all = append(all, flatten(name, item)...)
		}
	default:
		all = append(all, field{name, fmt.Sprint(value)})
	}
	return all
}

// Show describes a request with the values that the kit has chosen. It hides the others, because any of them may be a credential.
func (e Exchange) Show(isKnown func(value string) bool) string {
	parts := []string{e.Route()}
	for _, f := range e.fields() {
		switch known := isKnown(f.value); {
		case known && f.name == "":
			parts = append(parts, f.value)
		case known:
			parts = append(parts, f.name+"="+f.value)
		case f.name != "":
			parts = append(parts, f.name+"=…")
		}
	}
	return strings.Join(parts, " ")
}

func (e Exchange) text() string {
	return fmt.Sprint(e.URL, " ", e.headers(), " ", e.located(), " ", string(e.Body))
}

// has reports whether a text is any part of the request.
func (e Exchange) has(text string) bool { return strings.Contains(e.text(), text) }

// Contain reports whether a text is any part of one of the requests.
func Contain(exchanges []Exchange, text string) bool {
	return slices.ContainsFunc(exchanges, func(e Exchange) bool { return e.has(text) })
}

// Mentions reports whether the path, the query, a header or the body has a word, in any letter case.
func (e Exchange) Mentions(text string) bool {
	return slices.ContainsFunc(word.FindAllString(e.text(), -1), func(found string) bool { return strings.EqualFold(found, text) })
}
