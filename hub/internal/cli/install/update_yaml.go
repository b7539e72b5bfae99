package install

import (
	"reflect"
	"strings"

	"github.com/goccy/go-yaml"
)

// insert adds to a YAML text, and keeps every character of it. It tries each place where the addition could go, and takes the first
// one that gives the wanted settings and changes no other. There is none if, for example, a section is an alias.
func insert(text []byte, a addition) (edited []byte, ok bool) {
	var wanted any
	if yaml.Unmarshal(text, &wanted) != nil || !a.addTo(wanted) {
		return nil, false
	}
	for _, candidate := range a.candidates(string(text)) {
		var got any
		if yaml.Unmarshal([]byte(candidate), &got) == nil && reflect.DeepEqual(got, wanted) {
			return []byte(candidate), true
		}
	}
	return nil, false
}

func valueAt(tree any, path []any) any {
	for _, step := range path {
		switch node := tree.(type) {
		case map[string]any:
			tree = node[step.(string)]
		case []any:
			tree = node[step.(int)]
		default:
			return nil
		}
	}
	return tree
}

// addTo makes the addition in decoded settings.
func (a addition) addTo(tree any) bool {
	section, ok := valueAt(tree, a.path).(map[string]any)
	if ok {
		section[a.key] = a.value
	}
	return ok
}

// candidates returns the text with the addition after each opening bracket, and before each line that is no comment, at its indentation.
// It leaves out the places before the first mention of the addition's section.
func (a addition) candidates(text string) (candidates []string) {
	entry := a.key + ": " + flowText(a.value)
	at := 0
	for _, step := range a.path {
		if key, isKey := step.(string); isKey {
			at += max(0, strings.Index(text[at:], key))
		}
	}
	for ; at < len(text); at++ {
		if text[at] == '{' {
			candidates = append(candidates, text[:at+1]+entry+", "+text[at+1:])
		}
		if text[at] != '\n' {
			continue
		}
		// The addition goes above the comments of the next line.
		line, _, _ := strings.Cut(text[strings.LastIndex(text[:at], "\n")+1:], "\n")
		if strings.HasPrefix(strings.TrimSpace(line), "#") && at > len(line) {
			continue
		}
		candidates = append(candidates, text[:at]+"\n"+nextIndent(text[at+1:])+entry+text[at:])
	}
	return candidates
}

// nextIndent returns the indentation of the first line that has a setting.
func nextIndent(text string) string {
	for line := range strings.Lines(text) {
		if content := strings.TrimSpace(line); content != "" && !strings.HasPrefix(content, "#") {
			return line[:strings.Index(line, content)]
		}
	}
	return ""
}

func flowText(value any) string {
	text, _ := jsonText(value) // It was decoded from YAML, and the result is compared with it.
	return text
}
