package imported

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/unicode"

	"github.com/payhub/payhub/flows/contract"
)

func fileOf(text string) File {
	return File{Content: strings.NewReader(text), Zone: time.FixedZone("", 3*60*60), Tenant: "green"}
}

// rowsOf returns the valid rows of a file, and the rejections of the others.
func rowsOf(text string) (rows []Row, rejections []string, err error) {
	reject := func(line int, _ Row, why error) { rejections = append(rejections, fmt.Sprintf("%d: %v", line, why)) }
	err = fileOf(text).cut(reject, func(part []Row) error {
		rows = append(rows, part...)
		return nil
	})
	return rows, rejections, err
}

const headings = "transaction_id,request_id,outcome,completed_at,amount\n"

func TestTheExportsOfBothDatabasesGiveTheSameRows(t *testing.T) {
	const csv = headings + "a,007,paid,2030-01-31 03:00:00,10.50\nb,,failed,2030-01-31 00:00:00+00,\nc,k,paid,,\n"
	ended := time.Date(2030, 1, 31, 0, 0, 0, 0, time.UTC).UnixMilli()
	want := []Row{
		{TransactionID: "a", RequestID: "007", State: contract.Committed, EndedAt: ended, Amount: contract.Amount{Value: "10.50"}},
		{TransactionID: "b", State: contract.Aborted, EndedAt: ended},
		{TransactionID: "c", RequestID: "k", State: contract.InDoubt}, // It was still in progress.
	}
	ofPowerShell, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(strings.ReplaceAll(csv, "\n", "\r\n"))
	for name, text := range map[string]string{
		"psql":       csv,
		"mysql":      strings.NewReplacer(",,\n", "\tNULL\tNULL\n", ",,", "\tNULL\t", ",", "\t").Replace(csv),
		"PowerShell": ofPowerShell,
		"semicolons": "\ufeff\n" + strings.NewReplacer(",", ";", "007", `"007"`, "outcome", "OUTCOME").Replace(csv) + ";;;;\n",
	} {
		if got, rejections, err := rowsOf(text); !slices.Equal(got, want) || rejections != nil || err != nil {
			t.Errorf("%s: %+v, %q, %v", name, got, rejections, err)
		}
	}
}

// exportOf returns the lines of a transfer whose booking sets some variables. The database has rounded its amount of 10.50.
func exportOf(id string, booking ...string) string {
	text := id + "\tNULL\t2030-01-31 10:00:00\t11\tUSD\tNULL\tNULL\tNULL\t0\n"
	for i, step := range [][]string{
		{"VARIABLE channelRequest " + `{"amount":{"amount":"10.500","currency":"USD"}}`, `VARIABLE clientCorrelationId "order-` + id + `"`},
		{"COMPLETED block-funds NULL", "VARIABLE transferPrepareFailed false", "VARIABLE transferCreateFailed false"},
		{"COMPLETED send-transfer-request-green NULL"},
		{"VARIABLE transferState COMMITTED", "VARIABLE transferFailed false"},
		append([]string{"COMPLETED book-funds NULL"}, booking...),
	} {
		for _, trace := range step {
			text += fmt.Sprintf("%s\tNULL\tNULL\tNULL\tNULL\t%s\t%d\n", id, strings.ReplaceAll(trace, " ", "\t"), i+1)
		}
	}
	return text
}

const traceHeadings = "transaction_id\trequest_id\tcompleted_at\tamount\tcurrency\ttrace\tname\tvalue\ttrace_at\n"

func TestAPaymentHasTheStateAndTheAmountOfItsTraces(t *testing.T) {
	_, orphans, _ := strings.Cut(exportOf("orphan"), "\n")
	rows, rejections, err := rowsOf(traceHeadings + exportOf("booked") + exportOf("unbooked", "VARIABLE errorCode PayerNotFound") +
		exportOf("damaged", "VARIABLE errorCode two cells") + orphans)
	if len(rows) != 3 || len(rejections) != 2 || !strings.Contains(rejections[1], "own line") || err != nil {
		t.Fatalf("%+v, %q, %v", rows, rejections, err)
	}
	for i, want := range []contract.State{contract.Committed, contract.InDoubt, contract.InDoubt} {
		exact := contract.Amount{Value: "10.50", Currency: "USD"}
		if r := rows[i]; r.State != want || r.Amount != exact || r.RequestID != "order-"+r.TransactionID {
			t.Errorf("%+v, want %s", r, want)
		}
	}
	if !strings.Contains(rows[1].Reason, "book-funds") {
		t.Errorf("the doubt has the reason %q", rows[1].Reason)
	}
	if _, err := Check(File{Content: strings.NewReader(traceHeadings), Zone: time.UTC}, nil); err == nil {
		t.Error("jobs are judged without their tenant")
	}
}

func TestFlagsAreReadAsASpreadsheetSavesThem(t *testing.T) {
	rows, _, err := rowsOf(traceHeadings + strings.ReplaceAll(exportOf("booked"), "false", "FALSE"))
	if err != nil || len(rows) != 1 || rows[0].State != contract.Committed {
		t.Errorf("%+v, %v", rows, err)
	}
}

func TestACurrencyIsReadInEitherCase(t *testing.T) {
	rows, rejections, err := rowsOf("transaction_id,request_id,outcome,completed_at,amount,currency\na,k,,,1.250,kwd\n")
	if len(rows) != 1 || rows[0].Amount != (contract.Amount{Value: "1.250", Currency: "KWD"}) {
		t.Errorf("%+v, %q, %v", rows, rejections, err)
	}
}

func TestEachRejectedRowIsNamedAndSparesTheOthers(t *testing.T) {
	for line, want := range map[string]string{
		",k,,,":                "transaction_id is empty",
		"a,k,COMPLETED,,":      "not paid, failed or empty",
		"a,k,paid,01/02/2030,": "completed_at",
		`a,k,,,"1,234"`:        "not a decimal",
		"a,1.23457E+11,,,":     "lost digits",
		"a,k\xe9,,,":           "request_id must be printable UTF-8",
		`a,"k,,,`:              "quotes",
		"a,7.0,,,":             "lost digits",
		"a,k,,,1.250":          "ambiguous",
		"Total,,,,1250":        "line of totals",
		"a,k":                  "2 cells",
	} {
		rows, rejections, err := rowsOf(headings + line + "\nb,k,,,\n")
		if len(rows) != 1 || len(rejections) != 1 || !strings.HasPrefix(rejections[0], "2: ") || !strings.Contains(rejections[0], want) {
			t.Errorf("%s: %v, %q, %v", line, rows, rejections, err)
		}
	}
}

func TestAFileThatIsNoExportIsRejectedAsAWhole(t *testing.T) {
	for text, want := range map[string]string{
		"":                                     "empty",
		"transaction_id,status\n":              `"status" is unknown`,
		"transaction_id,outcome\n":             "request_id is missing",
		headings + strings.Repeat("x", 70_000): "line 2",
	} {
		if _, _, err := rowsOf(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.30q: %v, want %q", text, err, want)
		}
	}
}

func TestTheChecksumCoversEveryPart(t *testing.T) {
	text := headings + strings.Repeat("a,k,,,\n", 2*MaxRows) + "last,k,,,\n"
	plan, err := Check(fileOf(text), nil)
	if err != nil {
		t.Fatal(err)
	}
	expected, parts := plan.Checksum, 0
	err = plan.Send(fileOf(text), func(p Part) error {
		if link(digest(encode(p.Rows)), p.Next) != expected || (p.Summary != nil) != (parts == 0) {
			t.Errorf("part %d does not follow from the one before", parts)
		}
		expected = p.Next
		parts++
		return nil
	})
	if err != nil || parts != 3 {
		t.Errorf("%d parts, %v", parts, err)
	}
	correction := fileOf(text)
	correction.Correct = true
	if other, _ := Check(correction, nil); other.Checksum == plan.Checksum {
		t.Error("a correction has the same checksum")
	}
	for _, changed := range []string{strings.Replace(text, "last", "other", 1), strings.TrimSuffix(text, "last,k,,,\n")} {
		if other, _ := Check(fileOf(changed), nil); other.Checksum == plan.Checksum {
			t.Error("another last row has the same checksum")
		}
		if err := plan.Send(fileOf(changed), func(Part) error { return nil }); !errors.Is(err, errChanged) {
			t.Errorf("a changed file is sent: %v", err)
		}
	}
}
