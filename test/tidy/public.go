package tidy

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// supportedPackages are the Go API, which docs/tutorials/build-your-own-binary.md lists.
var supportedPackages = []string{
	"hub", "adapters/ams", "adapters/ams/http", "adapters/ams/guard", "connectors/client", "connectors/rail", "connectors/rail/railtest",
	"connectors/sdktest", "connectors/sdk", "connectors/sdk/serve", "connectors/sdk/limit", "connectors/sdk/trace", "connectors/sdk/inbound",
	"connectors/sdk/schema", "connectors/sdk/secret", "connectors/sdk/cassette", "exporter/audit", "exporter/kafka/recordpb",
	"flows/contract", "flows/contract/money", "engine/gatewaypb", "engine/enginepb",
}

const (
	// mayChange is in the documentation of every other package that an outsider can import.
	mayChange = "This package is not part of the supported API, and may change in any release."
	// maxImportable bounds the packages that an outsider can import.
	maxImportable = 70
)

// checkImportable keeps the packages that an outsider can import few, and has each say whether it is supported.
func checkImportable(h *House) (found []Offence) {
	count := 0
	for _, p := range h.Packages {
		if isInternal(p.Path) || p.Name == "main" || withinAny(p.Path, []string{"cmd", "deploy", "examples", "test"}) {
			continue
		}
		count++
		warns := slices.ContainsFunc(p.Syntax, func(f *ast.File) bool { return strings.Contains(f.Doc.Text(), mayChange) })
		switch {
		case within(p.Path, "hub") && p.Path != "hub":
			found = append(found, Offence{Where: p.Path, Name: p.Path, What: "hub has only Main and its options: move this to hub/internal"})
		case !warns && !slices.Contains(supportedPackages, p.Path):
			found = append(found, Offence{Where: p.Path, Name: p.Path, What: "move it to an internal folder, or end its comment with: " + mayChange})
		}
	}
	if count > maxImportable {
		what := fmt.Sprintf("%d packages can be imported, %d are allowed: move one to an internal folder", count, maxImportable)
		found = append(found, Offence{Where: ".", Name: ".", What: what})
	}
	return found
}

func isInternal(path string) bool { return slices.Contains(strings.Split(path, "/"), "internal") }

// checkPublicTypes keeps internal types out of the supported API, because an outsider can neither name nor implement those.
func checkPublicTypes(h *House) (found []Offence) {
	for _, p := range h.Packages {
		if !slices.Contains(supportedPackages, p.Path) {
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

// isSurface reports whether a node can be a part of the API.
func isSurface(node ast.Node) bool {
	switch n := node.(type) {
	case *ast.FuncDecl:
		onPublicType := n.Recv == nil || ast.IsExported(strings.TrimPrefix(types.ExprString(n.Recv.List[0].Type), "*"))
		return n.Name.IsExported() && onPublicType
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
