package tidy

import (
	"errors"
	"fmt"
	"go/ast"
	"go/constant"
	"go/types"
	"iter"
	"regexp"
	"slices"
	"strings"
)

const metricsHead = `# Metrics

Generated from the metrics' declarations. The management listener serves them to Prometheus at /metrics and /actuator/prometheus, with
the standard metrics of a Go process. Scrape every 15 seconds, because some query the operations store. See also the
[alerts](../guides/operate/alerts.md).

Some metrics appear only after their first event, or when their feature is configured. Labels hold no personal data, and job types
beyond the first 500 become "other".
`

// metricGroups are the sections of that page. A metric is in the first one that matches its name.
var metricGroups = []struct{ heading, pattern string }{
	{
		"Payments\n\nPayments are counted on their partition's leader, so sum over nodes. Incoming payments count for the payee's tenant.",
		`^payhub_(payment|inbox|work|reconciliation)`,
	},
	{
		"Places\n\nEach node with connectors reports what it has seen of each account system and rail. Take the sum of the backlogs,\n" +
			"and the maximum of the other gauges.",
		`^payhub_(place|ledger|rail|mojaloop|connector)`,
	},
	{"Exporters and backups\n\nOnly partition leaders report on exporters.", `^payhub_(exporter|operations|backup|restore)`},
	{"Nodes and partitions", `^(payhub|grpc)_`},
	{"Zeebe's names\n\nZeebe's dashboards work with these. Histograms have the names of version 8.8.", ``},
}

var (
	metricName = regexp.MustCompile(`^(payhub|zeebe|atomix|grpc_server)_[a-z_]+$`)
	labelName  = regexp.MustCompile(`^[a-z_]+$`)
	metricType = regexp.MustCompile(`Counter|Gauge|Histogram`)
)

// metrics returns the page of metrics. TestMetricsOfARunningNode compares its types and labels with what a node serves.
func (h *House) metrics() (string, error) {
	var rows []string
	for _, p := range h.Packages {
		if _, declares := p.Imports["github.com/prometheus/client_golang/prometheus"]; declares && !within(p.Path, "test") {
			rows = append(rows, p.metricRows()...)
		}
	}
	if len(rows) == 0 {
		return "", errors.New("no package declares a metric")
	}
	slices.Sort(rows)
	page := metricsHead
	for _, group := range metricGroups {
		page += "\n## " + group.heading + "\n\nMetric | Type | Labels | Description\n|---|---|---|---|\n"
		belongs := regexp.MustCompile(group.pattern).MatchString
		for _, row := range rows {
			if belongs(row[1:]) {
				page += row
			}
		}
		rows = slices.DeleteFunc(rows, func(row string) bool { return belongs(row[1:]) })
	}
	return page, nil
}

// metricRows finds each call or literal that begins with a metric's name and its help.
func (p *Package) metricRows() (rows []string) {
	values := p.initializers()
	for node := range p.nodes() {
		var parts []ast.Expr
		switch n := node.(type) {
		case *ast.CallExpr:
			parts = n.Args
		case *ast.CompositeLit:
			parts = n.Elts
		}
		if len(parts) < 2 || !metricName.MatchString(p.stringValue(parts[0])) || !strings.Contains(p.stringValue(parts[1]), " ") {
			continue
		}
		kind, labels := p.describeMetric(node, values)
		if call := p.metricConstructor(node, values); call != nil {
			constructed, more := p.describeMetric(call, values)
			labels = append(labels, more...)
			if kind == "" {
				kind = constructed
			}
		}
		if kind == "" { // A bare description gets its type when it is collected.
			kind = p.collectedType(node)
		}
		slices.Sort(labels)
		rows = append(rows, fmt.Sprintf("`%s` | %s | %s | %s\n",
			p.stringValue(parts[0]), strings.ToLower(kind), strings.Join(slices.Compact(labels), ", "), p.stringValue(parts[1])))
	}
	return rows
}

// metricConstructor returns the innermost call that has a metric's declaration in its arguments, directly or in a variable.
func (p *Package) metricConstructor(declaration ast.Node, values map[types.Object]ast.Expr) (found ast.Node) {
	if _, isCall := declaration.(*ast.CallExpr); isCall {
		return nil
	}
	for node := range p.nodes() {
		if call, ok := node.(*ast.CallExpr); ok {
			for _, argument := range call.Args {
				if name, ok := argument.(*ast.Ident); ok && values[p.TypesInfo.Uses[name]] != nil {
					argument = values[p.TypesInfo.Uses[name]]
				}
				if _, isLiteral := argument.(*ast.CompositeLit); isLiteral && encloses(argument, declaration) {
					found = call
				}
			}
		}
	}
	return found
}

// describeMetric returns the type and the labels that an expression mentions, also through variables.
func (p *Package) describeMetric(expression ast.Node, values map[types.Object]ast.Expr) (kind string, labels []string) {
	var visit func(ast.Node) bool
	visit = func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.FuncLit: // It reads the values, unless it is a local constructor that the expression calls.
			return !encloses(expression, n)
		case *ast.BasicLit:
			if text := p.stringValue(n); labelName.MatchString(text) && !metricName.MatchString(text) {
				labels = append(labels, text)
			}
		case *ast.Ident:
			if value := values[p.TypesInfo.Uses[n]]; value != nil {
				ast.Inspect(value, visit)
			} else if kind == "" {
				kind = metricType.FindString(n.Name)
			}
		}
		return true
	}
	ast.Inspect(expression, visit)
	return kind, labels
}

// collectedType returns Histogram if the file of a declaration collects one, and otherwise Gauge.
func (p *Package) collectedType(declaration ast.Node) string {
	for _, f := range p.Files {
		for node := range ast.Preorder(f.Syntax) {
			if name, ok := node.(*ast.Ident); ok && encloses(f.Syntax, declaration) && strings.HasSuffix(name.Name, "ConstHistogram") {
				return "Histogram"
			}
		}
	}
	return "Gauge"
}

func encloses(outer, inner ast.Node) bool {
	return outer.Pos() <= inner.Pos() && inner.End() <= outer.End()
}

func (p *Package) nodes() iter.Seq[ast.Node] {
	return func(yield func(ast.Node) bool) {
		for _, f := range p.Files {
			for node := range ast.Preorder(f.Syntax) {
				if !yield(node) {
					return
				}
			}
		}
	}
}

// initializers returns the expression with which each variable or constant is declared, and that which each one-line function returns.
func (p *Package) initializers() map[types.Object]ast.Expr {
	values := map[types.Object]ast.Expr{}
	for node := range p.nodes() {
		switch n := node.(type) {
		case *ast.ValueSpec:
			for i, value := range n.Values {
				values[p.TypesInfo.Defs[n.Names[i]]] = value
			}
		case *ast.FuncDecl:
			if n.Recv == nil && n.Body != nil && len(n.Body.List) == 1 {
				if only, ok := n.Body.List[0].(*ast.ReturnStmt); ok && len(only.Results) == 1 {
					values[p.TypesInfo.Defs[n.Name]] = only.Results[0]
				}
			}
		case *ast.AssignStmt:
			for i, value := range n.Rhs {
				if name, ok := n.Lhs[i].(*ast.Ident); ok {
					values[p.TypesInfo.Defs[name]] = value
				}
			}
		}
	}
	delete(values, nil)
	return values
}

// stringValue returns the value of a constant string, also if it has a key, or "".
func (p *Package) stringValue(expression ast.Expr) string {
	if pair, ok := expression.(*ast.KeyValueExpr); ok {
		expression = pair.Value
	}
	if value := p.TypesInfo.Types[expression].Value; value != nil && value.Kind() == constant.String {
		return constant.StringVal(value)
	}
	return ""
}
