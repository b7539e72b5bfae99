package config

import (
	"bytes"
	"errors"
	"fmt"
	"unicode/utf8"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/payhub/payhub/internal/platform/yamllimit"
)

const maxYAMLBytes = 2 << 20

// ParseYAML parses UTF-8, or UTF-16 with a byte-order mark, with any line ends. It limits size, nesting and aliases.
func ParseYAML(src []byte) (*ast.File, error) {
	src, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), src)
	if err != nil || !utf8.Valid(src) || bytes.IndexByte(src, 0) >= 0 {
		return nil, errors.New("its encoding is not UTF-8: save it as UTF-8")
	}
	src = bytes.ReplaceAll(bytes.ReplaceAll(src, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
	return yamllimit.Parse(src, maxYAMLBytes)
}

// valueOf decodes a node. A scalar whose spelling YAML would change, such as 1.10 or 00123, stays a string: it may be a name or
// a password. Settings that are numbers parse it later.
func valueOf(node ast.Node) (value any, err error) {
	err = yaml.NodeToValue(keepSpelling(node), &value)
	return value, err
}

func keepSpelling(node ast.Node) ast.Node {
	switch n := node.(type) {
	case *ast.MappingNode:
		for _, entry := range n.Values {
			keepSpelling(entry)
		}
	case *ast.MappingValueNode:
		n.Value = keepSpelling(n.Value)
	case *ast.AnchorNode:
		n.Value = keepSpelling(n.Value)
	case *ast.SequenceNode:
		for i := range n.Values {
			n.Values[i] = keepSpelling(n.Values[i])
		}
	case *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode, *ast.InfinityNode, *ast.NanNode:
		if fmt.Sprint(n.(ast.ScalarNode).GetValue()) != n.GetToken().Value {
			return ast.String(n.GetToken())
		}
	}
	return node
}
