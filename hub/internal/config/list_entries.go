package config

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// entryNaming returns what each entry of a list adds to the list's path.
type entryNaming func(list []any, of declaration) []string

// byIDKey names an entry by its key id, or else by its index. Fingerprints have these paths, so they must never change.
func byIDKey(list []any, _ declaration) (names []string) {
	for i, entry := range list {
		names = append(names, entryName(idOf(entry), i))
	}
	return names
}

// byIdentity names an entry by the fields that its type tags with identity:"true", or else by its index. It numbers repeats.
func byIdentity(list []any, of declaration) (names []string) {
	seen := map[string]int{}
	for i, entry := range list {
		id := identityOf(entry, of.of)
		if seen[id]++; id != "" && seen[id] > 1 {
			id = fmt.Sprintf("%s#%d", id, seen[id])
		}
		names = append(names, entryName(id, i))
	}
	return names
}

func entryName(id string, index int) string {
	if id == "" {
		return fmt.Sprintf("[%d]", index)
	}
	return "." + id
}

func identityOf(entry any, of reflect.Type) string {
	object, isObject := entry.(map[string]any)
	if !isObject || of == nil || of.Kind() != reflect.Struct {
		return ""
	}
	var parts []string
	for _, field := range reflect.VisibleFields(of) {
		if value := valueUnder(object, field.Tag.Get("koanf")); field.Tag.Get("identity") == "true" && value != "" {
			parts = append(parts, value)
		}
	}
	return strings.Join(parts, "/")
}

func idOf(entry any) string {
	object, _ := entry.(map[string]any)
	return valueUnder(object, "id")
}

// valueUnder ignores the case of the key, as the decoder does.
func valueUnder(object map[string]any, key string) string {
	for written, value := range object {
		if strings.EqualFold(written, key) {
			return fmt.Sprint(value)
		}
	}
	return ""
}

// withoutUnchangedEnds returns copies of two values in which nil replaces the entries that begin or end a list in both. A list whose
// order counts, such as routes, has no identities, and an entry that only gets another index must not appear as a change.
func (k Kinds) withoutUnchangedEnds(before, after any, of declaration) (any, any) {
	oldObject, wasObject := before.(map[string]any)
	newObject, isObject := after.(map[string]any)
	if wasObject && isObject {
		oldObject, newObject = maps.Clone(oldObject), maps.Clone(newObject)
		for key := range newObject {
			oldObject[key], newObject[key] = k.withoutUnchangedEnds(oldObject[key], newObject[key], k.member(of, newObject, key))
		}
		return oldObject, newObject
	}
	oldList, wasList := before.([]any)
	newList, isList := after.([]any)
	if !wasList || !isList {
		return before, after
	}
	oldList, newList = slices.Clone(oldList), slices.Clone(newList)
	clearEqualEnds(oldList, newList)
	oldNames := byIdentity(oldList, of)
	for j, name := range byIdentity(newList, of) {
		if i := slices.Index(oldNames, name); i >= 0 {
			oldList[i], newList[j] = k.withoutUnchangedEnds(oldList[i], newList[j], of)
		}
	}
	return oldList, newList
}

func clearEqualEnds(a, b []any) {
	for len(a) > 0 && len(b) > 0 && reflect.DeepEqual(a[0], b[0]) {
		a[0], b[0] = nil, nil
		a, b = a[1:], b[1:]
	}
	for i, j := len(a)-1, len(b)-1; i >= 0 && j >= 0 && reflect.DeepEqual(a[i], b[j]); i, j = i-1, j-1 {
		a[i], b[j] = nil, nil
	}
}
