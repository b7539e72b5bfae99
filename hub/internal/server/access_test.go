package server

import (
	"net/http"
	"reflect"
	"regexp"
	"testing"

	"github.com/payhub/payhub/internal/auth"
)

// patternsIn finds the patterns of every ServeMux that a value leads to without a closure between.
func patternsIn(v reflect.Value, seen map[uintptr]bool, found map[string]bool) {
	switch v.Kind() {
	case reflect.Pointer:
		if v.IsNil() || seen[v.Pointer()] {
			return
		}
		seen[v.Pointer()] = true
		patternsIn(v.Elem(), seen, found)
	case reflect.Interface:
		patternsIn(v.Elem(), seen, found)
	case reflect.Struct:
		if v.Type().String() == "http.pattern" {
			found[v.FieldByName("str").String()] = true
		}
		for i := range v.NumField() {
			patternsIn(v.Field(i), seen, found)
		}
	case reflect.Slice:
		for i := range v.Len() {
			patternsIn(v.Index(i), seen, found)
		}
	case reflect.Map:
		for entries := v.MapRange(); entries.Next(); {
			patternsIn(entries.Value(), seen, found)
		}
	}
}

func TestEveryRouteHasAnAccessRule(t *testing.T) {
	var mux *http.ServeMux
	inspectDev(t, func(p process) { mux = p.generations.current.Load().listeners.routes })
	routes := map[string]bool{}
	patternsIn(reflect.ValueOf(mux), map[uintptr]bool{}, routes)
	if !routes["POST /channel/transfer"] || !routes["POST /v2/process-instances"] {
		t.Fatalf("reflection found only %v", routes)
	}
	wildcard := regexp.MustCompile(`\{\w+\}`)
	ruled := map[string]bool{"/": true, "/api/v1/": true, "/v2/": true} // these respond with 404
	for pattern := range auth.HTTPRules {
		ruled[wildcard.ReplaceAllString(pattern, "{}")] = true
	}
	wholeSubtree := regexp.MustCompile(`^(\w+ )?/(sim|gsma/callbacks|mpesa/callbacks)/`)
	for route := range routes {
		if !ruled[wildcard.ReplaceAllString(route, "{}")] && !wholeSubtree.MatchString(route) {
			t.Errorf("%s needs a rule in internal/auth/rules_http.go", route)
		}
	}
}
