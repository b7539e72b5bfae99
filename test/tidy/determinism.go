package tidy

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
)

var (
	clockSeed    = regexp.MustCompile(`(?i)(rand\.New|seed).*time\.Now\(\)\.Unix`)
	fakeClock    = regexp.MustCompile(`/(synctest|hubtest)"$`)
	underAMinute = regexp.MustCompile(`^(\d+ \* time\.Millisecond|([1-5]?\d \* )?time\.Second)$`)
	failsTest    = regexp.MustCompile(`\.(Error|Fatal)f?$`)
)

// checkDeterminism rejects tests that take a seed from the clock, or that fail when something takes too long in real time.
// test/chaos may bound time, because only the slow tier runs it.
func checkDeterminism(h *House) (found []Offence) {
	for _, f := range h.Tests {
		mayBoundTime := within(f.Path, "test/chaos") ||
			slices.ContainsFunc(f.Syntax.Imports, func(spec *ast.ImportSpec) bool { return fakeClock.MatchString(spec.Path.Value) })
		ast.Inspect(f.Syntax, func(node ast.Node) bool {
			switch n := node.(type) {
			case *ast.CallExpr:
				if clockSeed.MatchString(types.ExprString(n)) {
					found = append(found, Offence{Where: h.at(n.Pos()), Name: f.Path, What: "takes a seed from the clock: use testkit.Seed"})
					return false
				}
			case *ast.IfStmt:
				if !mayBoundTime && boundsElapsedTime(n) && slices.ContainsFunc(n.Body.List, reportsFailure) {
					found = append(found, Offence{Where: h.at(n.Pos()), Name: f.Path, What: "bounds wall time: use a fake clock, testkit.Eventually or testkit.TooSlow"})
				}
			case *ast.CommClause:
				if !mayBoundTime && n.Comm != nil && hasShortTimeout(n.Comm, "time.After") && slices.ContainsFunc(n.Body, reportsFailure) {
					found = append(found, Offence{Where: h.at(n.Pos()), Name: f.Path, What: "fails after a short timeout: use testkit.Receive or testkit.Timeout"})
				}
			case *ast.ForStmt:
				if !mayBoundTime && n.Init != nil && hasShortTimeout(n.Init, "time.Now().Add") && contains(n.Body, reportsFailure) {
					found = append(found, Offence{Where: h.at(n.Pos()), Name: f.Path, What: "polls with a short deadline: use testkit.Eventually"})
				}
			}
			return true
		})
	}
	return found
}

// boundsElapsedTime matches `time.Since(x) > limit` and `d := time.Since(x); d > limit` in a condition.
func boundsElapsedTime(s *ast.IfStmt) (bounds bool) {
	isElapsed := func(e ast.Expr) bool { return strings.HasPrefix(types.ExprString(e), "time.Since(") }
	variable := ""
	if init, ok := s.Init.(*ast.AssignStmt); ok && isElapsed(init.Rhs[0]) {
		variable = types.ExprString(init.Lhs[0])
	}
	ast.Inspect(s.Cond, func(node ast.Node) bool {
		if b, ok := node.(*ast.BinaryExpr); ok && (b.Op == token.GTR || b.Op == token.GEQ) {
			bounds = bounds || isElapsed(b.X) || types.ExprString(b.X) == variable
		}
		return true
	})
	return bounds
}

// hasShortTimeout reports whether a statement calls a function with a literal duration that a stall can use up.
func hasShortTimeout(s ast.Stmt, function string) bool {
	return contains(s, func(call *ast.CallExpr) bool {
		return types.ExprString(call.Fun) == function && len(call.Args) == 1 && underAMinute.MatchString(types.ExprString(call.Args[0]))
	})
}

// contains reports whether a node of type N at or below root matches.
func contains[N ast.Node](root ast.Node, matches func(N) bool) bool {
	for node := range ast.Preorder(root) {
		if n, ok := node.(N); ok && matches(n) {
			return true
		}
	}
	return false
}

func reportsFailure(s ast.Stmt) bool {
	if statement, ok := s.(*ast.ExprStmt); ok {
		call, ok := statement.X.(*ast.CallExpr)
		return ok && failsTest.MatchString(types.ExprString(call.Fun))
	}
	return false
}
