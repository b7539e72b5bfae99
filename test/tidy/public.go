package tidy

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// extensionPackages are what the authors of custom binaries, adapters and connectors import. Of hub that is only the package itself.
var extensionPackages = []string{"adapters", "connectors", "exporter", "flows", "hub/."}

func isInternal(path string) bool { return slices.Contains(strings.Split(path, "/"), "internal") }

// checkPublicTypes keeps internal types out of their exported names, because an outsider can neither name nor implement those.
func checkPublicTypes(h *House) (found []Offence) {
	for _, p := range h.Packages {
		if isInternal(p.Path) || !withinAny(p.Path+"/.", extensionPackages) {
			continue
		}
		for _, f := range p.Files {
			ast.Inspect(f.Syntax, func(node ast.Node) bool {
				name, _ := node.(*ast.Ident)
				used, isType := p.TypesInfo.Uses[name].(*types.TypeName)
				if isType && used.Pkg() != nil && isInternal(used.Pkg().Path()) {
					found = append(found, Offence{Where: h.at(name.Pos()), Name: f.Path, What: "exports the internal type " + used.Type().String()})
				}
				return isSurface(node) && !isPrivateField(p, node)
			})
		}
	}
	return found
}

// isSurface reports whether a node can be a part of the API. A released name cannot change, so it is deprecated instead.
func isSurface(node ast.Node) bool {
	current := func(doc *ast.CommentGroup) bool { return !strings.Contains(doc.Text(), "Deprecated:") }
	switch n := node.(type) {
	case *ast.GenDecl:
		return current(n.Doc)
	case *ast.FuncDecl:
		onPublicType := n.Recv == nil || ast.IsExported(strings.TrimPrefix(types.ExprString(n.Recv.List[0].Type), "*"))
		return n.Name.IsExported() && onPublicType && current(n.Doc)
	case *ast.TypeSpec:
		return n.Name.IsExported() && !n.Assign.IsValid() // an alias gives the type a public name
	case *ast.ValueSpec:
		return slices.ContainsFunc(n.Names, (*ast.Ident).IsExported)
	case *ast.BlockStmt:
		return false
	}
	return true
}

func isPrivateField(p *Package, node ast.Node) bool {
	field, _ := node.(*ast.Field)
	if field == nil || len(field.Names) == 0 {
		return false
	}
	v, _ := p.TypesInfo.Defs[field.Names[0]].(*types.Var)
	return v != nil && v.IsField() && !v.Exported()
}
