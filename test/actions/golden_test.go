//go:build integration || slow

package actions

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var recording = flag.Bool("record", false, "write the golden files in testdata")

// volatile matches what differs between runs, or depends on the other cases of a hub. Each group names its placeholder.
var volatile = regexp.MustCompile(strings.Join([]string{
	`(?P<uuid>[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})`,
	`(?P<time>\d{4}-\d\d-\d\dT[\d:.]+Z)`,
	`(?P<key>\b\d{16}\b)`,
	`(?P<millis>\b946\d{9}\b)`,
	`(?P<digest>\b(?:[0-9a-f]{16,}|[0-9a-f]{10})\b)`,
	`(?P<address>127\.0\.0\.1:\d+)`,
	`(?P<submission>\bS000101[0-9A-Z]{14}\b)`,
	`(?P<balances>available: [\d.]+ before, [\d.]+ after)`,
	`(?P<masked>masked-[\w-]{16})`,
}, "|"))

// withPlaceholders returns what the walk has seen, in a form that is the same in every run. Only the values of the request are numbered,
// so that an added field changes no placeholder.
func (w *walk) withPlaceholders() map[string]any {
	known := map[string]string{w.id: w.id}
	if w.ignoresKey() {
		known[w.id] = "<action>"
	}
	for _, value := range volatile.FindAllString(w.request.route+" "+w.request.body, -1) {
		if known[value] == "" {
			known[value] = fmt.Sprintf("<%s %d>", nameOf(value), len(known))
		}
	}
	replace := func(value string) string {
		if known[value] != "" {
			return known[value]
		}
		return "<" + nameOf(value) + ">"
	}
	replaceAll := func(text string) string { return volatile.ReplaceAllStringFunc(text, replace) }
	return mapTexts(decode(encode(w.seen)), replaceAll).(map[string]any)
}

func nameOf(value string) string {
	group := 1 + slices.Index(volatile.FindStringSubmatch(value)[1:], value)
	return volatile.SubexpNames()[group]
}

// mapTexts changes the strings and numbers of a JSON value. A number that changes is marked, so that its type is still compared.
func mapTexts(value any, change func(string) string) any {
	switch v := value.(type) {
	case string:
		return change(v)
	case json.Number:
		if changed := change(v.String()); changed != v.String() {
			return changed + " as a number"
		}
	case []any:
		for i := range v {
			v[i] = mapTexts(v[i], change)
		}
	case map[string]any:
		for name := range v {
			v[name] = mapTexts(v[name], change)
		}
	}
	return value
}

// compare compares some sections of the case's golden file, or records them.
func (s *scene) compare(sections map[string]any) {
	s.Helper()
	file, golden := filepath.Join("testdata", s.name+".json"), map[string]any{}
	text, err := os.ReadFile(file)
	if !errors.Is(err, fs.ErrNotExist) {
		s.must(err)
		golden, _ = decode(string(text)).(map[string]any)
	}
	if *recording {
		maps.Copy(golden, sections)
		var indented bytes.Buffer
		s.must(json.Indent(&indented, []byte(encode(golden)+"\n"), "", "  "))
		s.must(os.WriteFile(file, indented.Bytes(), 0o600))
		return
	}
	for name, got := range sections {
		for _, difference := range differences(name, golden[name], decode(encode(got))) {
			s.Errorf("%s: %s", file, difference)
		}
	}
}

// differences allows added fields, and nothing else.
func differences(path string, want, got any) (found []string) {
	wantObject, _ := want.(map[string]any)
	gotObject, _ := got.(map[string]any)
	wantList, _ := want.([]any)
	gotList, _ := got.([]any)
	switch {
	case wantObject != nil && gotObject != nil:
		for _, name := range slices.Sorted(maps.Keys(wantObject)) {
			if value, present := gotObject[name]; present {
				found = append(found, differences(path+"."+name, wantObject[name], value)...)
			} else {
				found = append(found, path+"."+name+" is missing")
			}
		}
	case len(wantList) > 0 && len(wantList) == len(gotList):
		for i := range wantList {
			found = append(found, differences(fmt.Sprint(path, ".", i), wantList[i], gotList[i])...)
		}
	case encode(want) != encode(got):
		found = append(found, fmt.Sprintf("%s is %s, want %s", path, encode(got), encode(want)))
	}
	return found
}

func TestTheComparisonAllowsOnlyAddedFields(t *testing.T) {
	const golden = `{"a":[{"b":1}],"c":null}`
	for got, want := range map[string]int{
		`{"a":[{"b":1,"new":2}],"c":null,"new":3}`: 0,
		`{"a":[{"b":2}],"c":null}`:                 1,
		`{"a":[{"b":"1"}],"c":null}`:               1,
		`{"a":[{"b":1},{"b":1}],"c":null}`:         1,
		`{"a":[{}]}`:                               2,
	} {
		if found := differences("", decode(golden), decode(got)); len(found) != want {
			t.Errorf("%s has the differences %q, want %d", got, found, want)
		}
	}
}
