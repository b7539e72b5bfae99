package faultproxy

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// Exchange is a request that the provider has responded to.
type Exchange struct {
	Method, URL string
	Header      http.Header
	Body        []byte
	// Status is the provider's own. Faulted is true if the adapter got something else.
	Status  int
	Faulted bool
}

// Route returns the method and the path. The query may hold a key.
func (e Exchange) Route() string {
	address, _ := url.Parse(e.URL) // It was written from a URL.
	return e.Method + " " + address.Path
}

// Accepted reports whether the provider has responded with a success.
func (e Exchange) Accepted() bool { return e.Status/100 == 2 }

// field is a value of a request. Only those of JSON and of the query have a name.
type field struct{ name, value string }

var word = regexp.MustCompile(`[\w.+-]+`)

func (e Exchange) fields() (all []field) {
	address, _ := url.Parse(e.URL) // It was written from a URL.
	query := address.Query()
	for _, name := range slices.Sorted(maps.Keys(query)) {
		all = append(all, field{name, query.Get(name)})
	}
	decoder := json.NewDecoder(bytes.NewReader(e.Body))
	decoder.UseNumber()
	var document any
	if json.Valid(e.Body) && decoder.Decode(&document) == nil {
		return append(all, flatten("", document)...)
	}
	for _, value := range word.FindAllString(string(e.Body), -1) {
		all = append(all, field{value: value})
	}
	return all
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

// Mentions reports whether the path, the query, a header or the body has a word, in any letter case.
func (e Exchange) Mentions(text string) bool {
	whole := fmt.Sprint(e.URL, " ", e.Header, " ", string(e.Body))
	return slices.ContainsFunc(word.FindAllString(whole, -1), func(found string) bool { return strings.EqualFold(found, text) })
}
