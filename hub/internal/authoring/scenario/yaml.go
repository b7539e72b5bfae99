package scenario

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"
)

// decode rejects unknown keys, and keeps the spelling of numbers: 10.50 is an amount and 007 an account.
func decode(node ast.Node, into any) error {
	return yaml.NodeToValue(normalize(node, map[string]ast.Node{}), into, yaml.Strict())
}

// normalize resolves aliases, and turns numbers into string nodes that keep their token.
func normalize(node ast.Node, anchors map[string]ast.Node) ast.Node {
	switch n := node.(type) {
	case *ast.MappingNode:
		for _, entry := range n.Values {
			normalize(entry, anchors)
		}
	case *ast.MappingValueNode:
		switch n.Key.(type) {
		case *ast.IntegerNode, *ast.FloatNode:
			n.Key = ast.String(n.Key.GetToken())
		}
		n.Value = normalize(n.Value, anchors)
	case *ast.SequenceNode:
		for i := range n.Values {
			n.Values[i] = normalize(n.Values[i], anchors)
		}
	case *ast.AnchorNode:
		value := normalize(n.Value, anchors)
		anchors[n.Name.GetToken().Value] = value
		return value
	case *ast.AliasNode:
		if value := anchors[n.Value.GetToken().Value]; value != nil {
			return value
		}
	case *ast.IntegerNode, *ast.FloatNode:
		return ast.String(n.GetToken())
	}
	return node
}

// object is a set of variables. Its numbers are json.Number, never floats.
type object map[string]any

// UnmarshalYAML implements yaml.NodeUnmarshaler.
func (o *object) UnmarshalYAML(node ast.Node) error {
	value, err := jsonValue(node)
	fields, ok := value.(map[string]any)
	if err == nil && !ok {
		err = fmt.Errorf("line %d: variables must be a mapping, such as {approved: true}", node.GetToken().Position.Line)
	}
	*o = fields
	return err
}

func jsonValue(node ast.Node) (value any, err error) {
	switch n := node.(type) {
	case ast.MapNode:
		fields := map[string]any{}
		for entries := n.MapRange(); entries.Next(); {
			if value, err = jsonValue(entries.Value()); err != nil {
				return nil, err
			}
			if base, ok := value.(map[string]any); ok && entries.Key().IsMergeKey() {
				fields = merged(base, fields)
			} else {
				fields[entries.Key().GetToken().Value] = value
			}
		}
		return fields, nil
	case *ast.SequenceNode:
		items := make([]any, len(n.Values))
		for i := 0; i < len(items) && err == nil; i++ {
			items[i], err = jsonValue(n.Values[i])
		}
		return items, err
	case *ast.StringNode:
		if t := n.Token; (t.Type == token.IntegerType || t.Type == token.FloatType) && json.Valid([]byte(t.Value)) {
			return json.Number(t.Value), nil
		}
	}
	err = yaml.NodeToValue(node, &value)
	return value, err
}

// responses are those of one mock, written as a list or as a single one.
type responses []response

// UnmarshalYAML implements yaml.NodeUnmarshaler.
func (r *responses) UnmarshalYAML(node ast.Node) error {
	if _, isList := node.(*ast.SequenceNode); isList {
		return yaml.NodeToValue(node, (*[]response)(r), yaml.Strict())
	}
	*r = make(responses, 1)
	return yaml.NodeToValue(node, &(*r)[0], yaml.Strict())
}

// merged returns a new map with the entries of both; those of above win.
func merged[M ~map[string]V, V any](below, above M) M {
	all := M{}
	maps.Copy(all, below)
	maps.Copy(all, above)
	return all
}

func sortedKeys[M ~map[string]V, V any](m M) []string { return slices.Sorted(maps.Keys(m)) }
