package iso20022

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"strings"
	"unicode/utf8"
)

// tree is a JSON object whose members are addressed by dotted paths.
type tree map[string]any

func parseTree(text []byte) (tree, error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	var t tree
	if err := decoder.Decode(&t); err != nil || t == nil || !utf8.Valid(text) {
		return nil, errors.New("the body is not a JSON object in UTF-8")
	}
	if _, err := decoder.Token(); err != io.EOF {
		return nil, errors.New("the body has trailing data")
	}
	return t, nil
}

// parent returns the object that holds a path's last member, or nil, and that member's name.
func (t tree) parent(path string) (map[string]any, string) {
	object := map[string]any(t)
	for {
		name, rest, nested := strings.Cut(path, ".")
		if !nested {
			return object, name
		}
		object, _ = object[name].(map[string]any)
		path = rest
	}
}

// get returns nil for a missing member.
func (t tree) get(path string) any {
	object, name := t.parent(path)
	return object[name]
}

// text returns "" for a member that is missing or not a string.
func (t tree) text(path string) string {
	s, _ := t.get(path).(string)
	return s
}

// take removes a member and returns it. The members that remain after a conversion are those that it did not convert.
func (t tree) take(path string) any {
	object, name := t.parent(path)
	value := object[name]
	delete(object, name)
	return value
}

func (t tree) takeText(path string) string {
	s, _ := t.take(path).(string)
	return s
}

// set ignores nil and the empty string, because both formats leave out empty members.
func (t tree) set(path string, value any) {
	if value == nil || value == "" {
		return
	}
	object := map[string]any(t)
	names := strings.Split(path, ".")
	for _, name := range names[:len(names)-1] {
		child, isObject := object[name].(map[string]any)
		if !isObject {
			child = map[string]any{}
			object[name] = child
		}
		object = child
	}
	object[names[len(names)-1]] = value
}

// leaves returns the sorted paths of all members that are not objects.
func (t tree) leaves() []string {
	var paths []string
	for name, value := range t {
		child, isObject := value.(map[string]any)
		if !isObject {
			paths = append(paths, name)
		}
		for _, path := range tree(child).leaves() {
			paths = append(paths, name+"."+path)
		}
	}
	slices.Sort(paths)
	return paths
}
