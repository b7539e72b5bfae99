// Package yamllimit parses YAML within limits, so that a small document cannot exhaust the memory or the stack.
package yamllimit

import (
	"errors"
	"fmt"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"
)

const (
	maxDepth = 64
	// maxPaths bounds the bytes of all paths, because the parser gives every node the whole path of keys that leads to it.
	maxPaths = 128 << 20
	// maxExpansion bounds what all aliases of a file stand for. A node counts as its text plus nodeSize.
	maxExpansion = 8 << 20
	nodeSize     = 16
)

// Error is a syntax error or an exceeded limit, with its place.
type Error struct {
	Line, Column int
	Reason       string
	// Malformed tells a syntax error from an exceeded limit.
	Malformed bool
}

// Error has the form of the YAML library's errors.
func (e *Error) Error() string { return fmt.Sprintf("[%d:%d] %s", e.Line, e.Column, e.Reason) }

func errorAt(t *token.Token, reason string) *Error {
	if t == nil || t.Position == nil {
		return &Error{Line: 1, Column: 1, Reason: reason}
	}
	return &Error{Line: t.Position.Line, Column: t.Position.Column, Reason: reason}
}

// Parse parses a text of at most maxBytes. The error is an *Error.
func Parse(text []byte, maxBytes int) (file *ast.File, err error) {
	if len(text) > maxBytes {
		return nil, errorAt(nil, fmt.Sprintf("the document has %d bytes, the limit is %d", len(text), maxBytes))
	}
	defer func() {
		if fault := recover(); fault != nil { // the library panics on some malformed texts
			file, err = nil, malformed(fmt.Errorf("%v", fault))
		}
	}()
	if err := checkIndentation(string(text)); err != nil {
		return nil, err
	}
	tokens := lexer.Tokenize(string(text))
	if err := checkTokens(tokens); err != nil {
		return nil, err
	}
	if file, err = parser.Parse(tokens, 0); err != nil {
		return nil, malformed(err)
	}
	e := expansion{anchors: map[string]int{}}
	for _, document := range file.Docs {
		if document.Body != nil {
			ast.Walk(&e, document.Body)
		}
	}
	if e.err != nil {
		return nil, e.err
	}
	return file, nil
}

func malformed(cause error) *Error {
	e := errorAt(nil, cause.Error())
	if syntax := (*yaml.SyntaxError)(nil); errors.As(cause, &syntax) {
		e = errorAt(syntax.Token, syntax.Message)
	}
	e.Malformed = true
	return e
}

var tooDeep = fmt.Sprintf("nested more than %d deep", maxDepth)

// checkIndentation rejects deep nesting in block style, to which several dashes on one line count.
func checkIndentation(text string) error {
	number := 0
	for line := range strings.Lines(text) {
		number++
		if indent := len(line) - len(strings.TrimLeft(line, " -?:\t")); indent > 2*maxDepth {
			return &Error{Line: number, Column: 1, Reason: tooDeep}
		}
	}
	return nil
}

// checkTokens rejects deep nesting in flow style, and long keys above many nodes.
func checkTokens(tokens token.Tokens) error {
	type key struct{ depth, column, path int }
	keys := []key{{depth: -1}} // those around the token
	depth, paths := 0, 0
	for i, t := range tokens {
		switch t.Type {
		case token.SequenceStartType, token.MappingStartType:
			depth++
		case token.SequenceEndType, token.MappingEndType:
			depth = max(0, depth-1)
		}
		if depth > maxDepth {
			return errorAt(t, tooDeep)
		}
		if i+1 < len(tokens) && tokens[i+1].Type == token.MappingValueType {
			for top := keys[len(keys)-1]; top.depth > depth || top.depth == depth && (depth > 0 || top.column >= t.Position.Column); {
				keys = keys[:len(keys)-1]
				top = keys[len(keys)-1]
			}
			keys = append(keys, key{depth, t.Position.Column, keys[len(keys)-1].path + len(t.Value) + 1})
		}
		paths += keys[len(keys)-1].path
		if paths > maxPaths {
			return errorAt(t, "too many values lie under long keys: shorten the keys, or split the file")
		}
	}
	return nil
}

// expansion measures a file as if its aliases were written out.
type expansion struct {
	anchors map[string]int // the size of each anchor so far
	size    int            // of all nodes so far
	aliased int            // the part of size that came from aliases
	err     *Error
}

// Visit implements ast.Visitor.
func (e *expansion) Visit(node ast.Node) ast.Visitor {
	if node == nil || e.err != nil {
		return nil
	}
	switch n := node.(type) {
	case *ast.AnchorNode:
		before := e.size
		ast.Walk(e, n.Value)
		e.anchors[n.Name.GetToken().Value] = e.size - before
		return nil
	case *ast.AliasNode:
		size := e.anchors[n.Value.GetToken().Value]
		e.size += size
		e.aliased += size
		if e.aliased > maxExpansion {
			e.err = errorAt(n.GetToken(), fmt.Sprintf("the aliases expand to more than %d MiB: use fewer of them inside anchors", maxExpansion>>20))
		}
		return nil
	}
	e.size += nodeSize
	if t := node.GetToken(); t != nil {
		e.size += len(t.Value)
	}
	return e
}
