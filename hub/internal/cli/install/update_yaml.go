package install

import (
	"bytes"
	"reflect"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"
)

// insert adds an entry to a YAML text. The syntax tree only locates it, because printing the tree would reformat the site's file.
// It reports false unless the result has the entry and no other change, as when the section is an alias.
func insert(text []byte, a addition) (edited []byte, ok bool) {
	section := findSection(text, a.path)
	value, err := jsonText(a.value)
	if section == nil || err != nil {
		return nil, false
	}
	edited = []byte(withEntry(string(text), section, a.key+": "+value))
	var want, got any
	if yaml.Unmarshal(text, &want) != nil || yaml.Unmarshal(edited, &got) != nil {
		return nil, false
	}
	if settings, isSection := valueAt(want, a.path).(map[string]any); isSection {
		settings[a.key] = a.value
	}
	if !reflect.DeepEqual(got, want) {
		return nil, false
	}
	return edited, true
}

// findSection returns nil unless the path leads to a mapping.
func findSection(text []byte, path []any) *ast.MappingNode {
	query := new(yaml.PathBuilder).Root()
	for _, step := range path {
		if index, isIndex := step.(int); isIndex {
			query = query.Index(uint(index))
		} else {
			query = query.Child(step.(string))
		}
	}
	file, err := parser.ParseBytes(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), 0) // It miscounts lines after a comment with CRLF.
	if err != nil {
		return nil
	}
	node, _ := query.Build().FilterFile(file) // It is nil after an error.
	section, _ := node.(*ast.MappingNode)
	return section
}

// withEntry puts an entry first between braces. In a block it comes second, so that a tenant's id and a file's heading stay on top.
func withEntry(text string, section *ast.MappingNode, entry string) string {
	lines := strings.Split(text, "\n")
	line, column, separator := section.Start.Position.Line-1, section.Start.Position.Column, ", "
	if !section.IsFlowStyle {
		next := section.Values[min(1, len(section.Values)-1)].Key.GetToken().Position
		indent := strings.Repeat(" ", next.Column-1)
		line, column, separator = next.Line-1, len(indent), "\n"+indent
		for line > 0 && line < len(lines) && strings.HasPrefix(lines[line-1], indent+"#") { // A key keeps its comments.
			line--
		}
	}
	if line < len(lines) {
		characters := []rune(lines[line])
		lines[line] = string(slices.Insert(characters, min(column, len(characters)), []rune(entry+separator)...))
	}
	return strings.Join(lines, "\n")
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
