//go:build slow

package statement

import (
	"fmt"
	"strings"
	"testing"
)

func TestLargeStatementsAreWithinTheLimits(t *testing.T) {
	const rows = 100_000
	const entry = `<Ntry><Amt Ccy="EUR">1.00</Amt><CdtDbtInd>DBIT</CdtDbtInd><Sts><Cd>BOOK</Cd></Sts><BookgDt><Dt>2026-05-31</Dt></BookgDt>` +
		`<NtryDtls><TxDtls><Refs><EndToEndId>p1</EndToEndId></Refs><Chrgs><Rcrd><Amt Ccy="EUR">0.10</Amt></Rcrd></Chrgs>` +
		`<RmtInf><Ustrd>wages</Ustrd></RmtInf></TxDtls></NtryDtls></Ntry>`
	table := [][]any{{"id", "amount", "currency"}}
	for i := range rows {
		table = append(table, []any{fmt.Sprint("p", i), 1, "EUR"})
	}
	for format, content := range map[string]string{
		"camt":  packed(t, "a.xml", "<Stmt>"+strings.Repeat(entry, rows)+"</Stmt>"),
		"MT940": mt940Head + strings.Repeat(":61:260531D1,NTRFp1\n:86:wages\n", rows) + ":62F:C260531EUR0,\n",
		"CSV":   plain + strings.Repeat("p1,1,EUR\n", rows),
		"xlsx":  workbook(t, table),
	} {
		count := 0
		_, err := Read([]byte(content), Options{}, func(Row) error {
			count++
			return nil
		})
		if err != nil || count != rows {
			t.Errorf("%s gives %d rows and the error %v", format, count, err)
		}
	}
}
