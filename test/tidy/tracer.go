package tidy

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
)

// tracer finds the constant strings that can reach a variable, a parameter, a field or the result of a function. It follows lists too.
// It does not follow a call through an interface or a function value.
type tracer struct {
	// sources are the expressions that are assigned to, passed as or returned by an object.
	sources map[types.Object][]source
	visited map[types.Object]bool
	found   map[string]token.Pos
}

type source struct {
	info  *types.Info
	value ast.Expr
}

// collect records the flows of one node.
func (t tracer) collect(info *types.Info, node ast.Node) {
	add := func(target types.Object, value ast.Expr) {
		t.sources[target] = append(t.sources[target], source{info, value})
	}
	switch n := node.(type) {
	case *ast.AssignStmt:
		for i, target := range n.Lhs {
			add(objectOf(info, target), n.Rhs[min(i, len(n.Rhs)-1)])
		}
	case *ast.ValueSpec:
		for i, value := range n.Values {
			add(info.ObjectOf(n.Names[i]), value)
		}
	case *ast.RangeStmt:
		add(objectOf(info, n.Value), n.X)
	case *ast.CompositeLit:
		fields, isStruct := info.TypeOf(n).Underlying().(*types.Struct)
		for i, element := range n.Elts {
			if pair, keyed := element.(*ast.KeyValueExpr); keyed {
				add(objectOf(info, pair.Key), pair.Value)
			} else if isStruct {
				add(fields.Field(i), element)
			}
		}
	case *ast.CallExpr:
		if callee, ok := objectOf(info, n.Fun).(*types.Func); ok {
			parameters := callee.Origin().Signature().Params()
			for i, argument := range n.Args {
				add(parameters.At(min(i, parameters.Len()-1)), argument)
			}
		}
	case *ast.FuncDecl:
		ast.Inspect(n, func(inner ast.Node) bool {
			if statement, ok := inner.(*ast.ReturnStmt); ok && len(statement.Results) == 1 {
				add(info.ObjectOf(n.Name), statement.Results[0])
			}
			_, isClosure := inner.(*ast.FuncLit)
			return !isClosure
		})
	}
}

// objectOf returns what a name or a selector refers to; nil for any other expression.
func objectOf(info *types.Info, e ast.Expr) types.Object {
	switch e := e.(type) {
	case *ast.Ident:
		return info.ObjectOf(e)
	case *ast.SelectorExpr:
		return info.ObjectOf(e.Sel)
	}
	return nil
}

func (t tracer) follow(object types.Object) {
	if object == nil || t.visited[object] {
		return
	}
	t.visited[object] = true
	for _, s := range t.sources[object] {
		t.trace(s.info, s.value)
	}
}

func (t tracer) trace(info *types.Info, value ast.Expr) {
	if !holdsStrings(info.TypeOf(value)) {
		return
	}
	_, isJoined := value.(*ast.BinaryExpr)
	if isJoined || info.Types[value].Value != nil {
		if name := patternOf(info, value); name != "" && !t.found[name].IsValid() {
			t.found[name] = value.Pos()
		}
		return
	}
	switch e := value.(type) {
	case *ast.CompositeLit:
		for _, element := range e.Elts {
			t.trace(info, element)
		}
	case *ast.IndexExpr:
		t.trace(info, e.X)
	case *ast.CallExpr:
		callee, ok := objectOf(info, e.Fun).(*types.Func)
		if ok && callee.Pkg() != nil && within(callee.Pkg().Path(), module) {
			t.follow(callee)
			return
		}
		for _, argument := range e.Args { // append, cmp.Or, a conversion or a format
			t.trace(info, argument)
		}
	default:
		t.follow(objectOf(info, e))
	}
}

func holdsStrings(of types.Type) bool {
	if of == nil {
		return false
	}
	switch u := of.Underlying().(type) {
	case *types.Basic:
		return u.Info()&types.IsString != 0
	case *types.Slice:
		return holdsStrings(u.Elem())
	}
	return false
}

// patternOf returns the text of a concatenation, with * for each part that is not constant.
func patternOf(info *types.Info, value ast.Expr) string {
	if fixed := info.Types[value].Value; fixed != nil {
		return constant.StringVal(fixed)
	}
	if joined, ok := value.(*ast.BinaryExpr); ok {
		return patternOf(info, joined.X) + patternOf(info, joined.Y)
	}
	return "*"
}
