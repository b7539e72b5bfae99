package sheet

import (
	"regexp"
	"strings"
)

// formulaStart matches where a spreadsheet may see a formula begin. One that splits at semicolons or tabs does not see our
// quotes, so a cell can also begin after any separator or line break inside a value.
var formulaStart = regexp.MustCompile(`(^|[,;|\t\r\n])([\p{Zs}"]*[=+\-@＝＋－＠])`)

// AsText escapes a cell of a CSV file, so that no spreadsheet evaluates it as a formula.
func AsText(cell string) string {
	cell = formulaStart.ReplaceAllString(cell, "$1'$2")
	if strings.HasPrefix(cell, "\t") || strings.HasPrefix(cell, "\r") {
		return "'" + cell
	}
	return cell
}
