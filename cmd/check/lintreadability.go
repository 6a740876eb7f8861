package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
)

// The readability rules that neither revive nor gocritic has.
const (
	ruleParallel = "parallel-assignment"
	ruleFolded   = "folded-statement"
	ruleBrackets = "mixed-logic"
)

// packedValues is the number of values from which one assignment is hard to read.
const packedValues = 3

// lintReadability returns the findings in the files that are not generated.
func lintReadability(files []string) ([]finding, error) {
	var all []finding
	for _, name := range files {
		positions := token.NewFileSet()
		file, err := parser.ParseFile(positions, name, nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		if ast.IsGenerated(file) {
			continue
		}

		for node := range ast.Preorder(file) {
			rule, advice := brokenRule(node)
			if rule == "" {
				continue
			}
			found := finding{FromLinter: rule, Text: advice}
			found.Pos.Filename = name
			found.Pos.Line = positions.Position(node.Pos()).Line
			all = append(all, found)
		}
	}
	return all, nil
}

func brokenRule(node ast.Node) (rule, advice string) {
	switch n := node.(type) {
	case *ast.AssignStmt:
		if len(n.Rhs) >= packedValues && !needsParallel(n) {
			return ruleParallel, "assign each value on a line of its own"
		}
	case *ast.ValueSpec:
		if len(n.Values) >= packedValues {
			return ruleParallel, "declare each value on a line of its own"
		}
	case *ast.IfStmt:
		// gocritic's initClause reports the statements that are not assignments.
		if init, ok := n.Init.(*ast.AssignStmt); ok && !testsAny(n, init.Lhs) {
			return ruleFolded, "the condition does not use this assignment: move it before the if"
		}
	case *ast.BinaryExpr:
		if n.Op == token.LOR && (isConjunction(n.X) || isConjunction(n.Y)) {
			return ruleBrackets, "put brackets around && inside ||"
		}
	}
	return "", ""
}

// needsParallel reports whether a value reads an earlier target, as in a rotation.
func needsParallel(assignment *ast.AssignStmt) bool {
	for i, value := range assignment.Rhs {
		if readsAny(value, assignment.Lhs[:i]) {
			return true
		}
	}
	return false
}

// testsAny reports whether a condition of the if-else chain reads one of the targets.
func testsAny(statement *ast.IfStmt, targets []ast.Expr) bool {
	if readsAny(statement.Cond, targets) {
		return true
	}
	next, chained := statement.Else.(*ast.IfStmt)
	return chained && testsAny(next, targets)
}

func readsAny(value ast.Expr, targets []ast.Expr) bool {
	members := map[ast.Expr]bool{} // the b of a.b is not the variable b
	for node := range ast.Preorder(value) {
		part, ok := node.(ast.Expr)
		if !ok || members[part] {
			continue
		}
		if selector, ok := part.(*ast.SelectorExpr); ok {
			members[selector.Sel] = true
		}

		text := types.ExprString(part)
		if slices.ContainsFunc(targets, func(target ast.Expr) bool { return types.ExprString(target) == text }) {
			return true
		}
	}
	return false
}

func isConjunction(operand ast.Expr) bool {
	binary, ok := operand.(*ast.BinaryExpr)
	return ok && binary.Op == token.LAND
}
