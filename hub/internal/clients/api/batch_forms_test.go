package api_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"
	"golang.org/x/text/encoding/unicode"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/orders/batch"
)

const (
	header = "request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,amount,currency,note\r\n"
	wage   = "1,msisdn,27710101999,msisdn,27713803912,1.50,USD,wages\r\n"
	paid   = "1 27713803912 1.50 USD wages"
)

// outcome sends a file and returns its payments, or the descriptions of its errors.
func outcome(t *testing.T, file string) string {
	t.Helper()
	h := newHub(t)
	got := h.batch(file)
	var lines []string
	rows, _ := h.kept()
	for _, r := range rows {
		lines = append(lines, strings.Join([]string{r.RequestID, r.Payee.ID, r.Amount.Value, r.Amount.Currency, r.Note}, " "))
	}
	if got.status != 202 {
		errors, _ := got.json["errors"].([]any)
		lines = append(lines, fmt.Sprintf("%d with %d errors: %s", got.status, len(errors), got.json["errorDescription"]))
	}
	return strings.Join(lines, "\n")
}

// expectOutcomes checks files against their payments. A "!" marks part of the one error with which a file is rejected.
func expectOutcomes(t *testing.T, cases map[string][2]string) {
	t.Helper()
	for name, c := range cases {
		got := outcome(t, c[0])
		if cause, rejected := strings.CutPrefix(c[1], "!"); rejected && (!strings.HasPrefix(got, "400 with 1 errors") || !strings.Contains(got, cause)) || !rejected && got != c[1] {
			t.Errorf("%s:\ngot  %s\nwant %s", name, got, c[1])
		}
	}
}

func TestFilesAsPeopleSaveThem(t *testing.T) {
	with := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(header + wage) }
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(with(",", "\t", "wages", "café"))
	second := strings.Replace(wage, "1,", "2,", 1)
	expectOutcomes(t, map[string][2]string{
		"tabs":                 {with(",", "\t"), paid},
		"CR only":              {with("\r\n", "\r"), paid},
		"sep line":             {"sep=;\r\n" + with(",", ";"), paid},
		"capitals":             {with("amount", "Amount", "request_id", "Request ID", "USD", "usd"), paid},
		"id only":              {with("request_id", "id"), paid},
		"empty rows":           {",,,,,,,\r\n" + header + "\r\n" + wage + ",,,,,,,\r\n , \r\n", paid},
		"empty columns":        {"," + with("\r\n1", ",,\r\n,1", "wages", "wages,,"), paid},
		"title":                {"Wages \"May\"; 2026,,,\r\nCurrency,USD\r\n\r\n" + header + wage, paid},
		"header again":         {header + wage + header, paid},
		"total":                {header + wage + "Total,,,,,1.50,,\r\n", paid},
		"total of each column": {header + wage + "Total,,27710101999,,27713803912,1.50,,\r\n", paid},
		"subtotals":            {header + wage + "Subtotal,,,,,1.5,USD,\n" + second + "Subtotal,,,,,1.5,,\n,,,,,3.00,,\n", paid + "\n2" + paid[1:]},
		"UTF-16":               {utf16, "1 27713803912 1.50 USD café"},
		"Windows-1252":         {with("wages", "caf\xe9"), "1 27713803912 1.50 USD café"},
		"phone with spaces":    {with("27713803912", "+27 (0)71 380-3912"), "1 +27713803912 1.50 USD wages"},
		"IBAN in groups":       {with("msisdn,27713803912", "iban,de89 3704 0044 0532 0130 00"), "1 DE89370400440532013000 1.50 USD wages"},
		"digits kept as text": {
			with("msisdn,27713803912", `account id,"=""00123"""`, "note", "note,payee_dfsp_id", "wages", "wages,bluebank"),
			"1 00123 1.50 USD wages",
		},
		"column of names": {with("note", "note,Employee Name", "wages", "wages,Ada"), paid},
		"signatures":      {header + wage + "\r\nPrepared by: Ada\r\nApproved by,Grace,,Date,2026-05-31,,,\r\n", paid},
		"note like a signature": {"note," + with(",note", "", "\n1", "\nApproved by Ada,1",
			",wages", ""), "1 27713803912 1.50 USD Approved by Ada"},
		"column of banks":       {with("note", "note,Bank name", "wages", "wages,oldbank"), "!line 1, column 9 has a name that is not"},
		"other text below":      {header + wage + "Do not pay row 1\r\n", "!line 3 has a single value"},
		"wrong total":           {header + wage + "Total,,,,,3.00,,\r\n", "!line 3 looks like a total"},
		"payment above header":  {second + header + wage, "!line 1 looks like a payment"},
		"no header":             {wage, "!has no row that names the columns"},
		"line after a title":    {"Wages\r\r" + with("1.50", "x"), "!line 4, amount"},
		"value without column":  {with("note", "note,", "wages", "wages,x"), "!line 2, column 9 has a value"},
		"unquoted comma":        {with("amount,currency", "currency,amount", "1.50,USD,wages", "USD,1,50,"), "!must be in quotes"},
		"exponent":              {with("msisdn,27713803912", "accountNumber,4.00173E+11"), "!line 2, payee_identifier was shortened"},
		"error value":           {with("msisdn,27713803912", "alias,#N/A"), "!error value"},
		"IBAN with a typo":      {with("msisdn,27713803912", "iban,DE89370400440532013001"), "!check digits"},
		"payer with a plus":     {with("27713803912", "+27710101999", "note", "payee_dfsp_id", "wages", "greenbank"), "!is the payer"},
		"guessed identifier":    {with("msisdn,27713803912", "alias,jos\xe9"), "!not UTF-8"},
		"old workbook":          {"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", "!save it as xlsx"},
		"many lines without LF": {strings.Repeat("a,b,c\r", 20_000), "!has no row that names the columns"},
	})
}

func TestAmountsAsPeopleWriteThem(t *testing.T) {
	cases := map[string][2]string{}
	for _, c := range [][4]string{
		{";", "10,50", "USD", "10.50"},
		{",", "10,50", "USD", "10.50"},
		{";", "10.50", "USD", "10.50"},
		{",", "5000.00", "UGX", "5000"},
		{";", "1.234,50", "USD", "1234.50"},
		{",", "1,234.50", "USD", "1234.50"},
		{";", "1\u00a0234,5", "USD", "1234.5"},
		{";", "1'234.50", "CHF", "1234.50"},
		{",", "1,234,567", "UGX", "1234567"},
		{",", "12,34,567.00", "INR", "1234567.00"},
		{",", "1.5000", "USD", "1.50"},
		{",", "1.500", "TND", "1.500"},
		{";", "1,500", "TND", "1.500"},
		{";", "0.500", "TND", "0.500"},
		{";", "1.500", "TND", "!ambiguous"},
		{"\t", "1.500", "TND", "!ambiguous"},
		{",", "1,500", "TND", "!ambiguous"},
		{",", "5,000", "UGX", "!ambiguous"},
		{";", "5.000", "UGX", "!ambiguous"},
		{",", "5.000", "UGX", "!more decimal places"},
		{",", "5000.50", "UGX", "!more decimal places"},
		{",", "1,23.50", "USD", "!decimal number"},
		{",", "1 50", "USD", "!decimal number"},
		{";", "1.2.3", "USD", "!decimal number"},
	} {
		file := strings.NewReplacer(",", c[0], "1.50", `"`+c[1]+`"`, "USD", c[2]).Replace(header + wage)
		if c[3][0] != '!' {
			c[3] = "1 27713803912 " + c[3] + " " + c[2] + " wages"
		}
		cases[strings.Join(c[:3], " ")] = [2]string{file, c[3]}
	}
	expectOutcomes(t, cases)
}

// workbook returns an xlsx file with a title, the header and one payment in line 4, after change has edited it.
func workbook(t *testing.T, change func(f *excelize.File, set func(cell string, value any, format string))) string {
	t.Helper()
	f := excelize.NewFile()
	defer f.Close()
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	names := append(strings.Split(strings.TrimSpace(header), ","), "payee_dfsp_id")
	check(f.SetCellValue("Sheet1", "A1", "Wages"))
	check(f.SetSheetRow("Sheet1", "A3", &names))
	check(f.SetSheetRow("Sheet1", "A4", &[]any{1, "msisdn", 27710101999, "account_id", 27713803912, 1.5, "USD", "wages", "bluebank"}))
	change(f, func(cell string, value any, format string) {
		check(f.SetCellValue("Sheet1", cell, value))
		if format != "" {
			style, err := f.NewStyle(&excelize.Style{CustomNumFmt: &format})
			check(err)
			check(f.SetCellStyle("Sheet1", cell, cell, style))
		}
	})
	out, err := f.WriteToBuffer()
	check(err)
	return out.String()
}

// rezip returns an archive in which edit has changed the first worksheet.
func rezip(t *testing.T, file string, edit func(string) string) string {
	t.Helper()
	in, err := zip.NewReader(strings.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	for _, part := range in.File {
		r, _ := part.Open()
		text, _ := io.ReadAll(r)
		if part.Name == "xl/worksheets/sheet1.xml" {
			text = []byte(edit(string(text)))
		}
		to, _ := w.Create(part.Name)
		_, _ = to.Write(text)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestWorkbooks(t *testing.T) {
	type setter = func(string, any, string)
	cell := func(cell string, value any, format string) string {
		return workbook(t, func(_ *excelize.File, set setter) { set(cell, value, format) })
	}
	plain := cell("F4", 1.5, "")
	expectOutcomes(t, map[string][2]string{
		"numbers":             {plain, "1 27713803912 1.5 USD wages"},
		"text":                {cell("F4", "1.50", ""), paid},
		"no note":             {cell("H4", nil, ""), "1 27713803912 1.5 USD "},
		"binary noise":        {rezip(t, plain, strings.NewReplacer("<v>1.5<", "<v>1.1000000000000001<").Replace), "1 27713803912 1.1 USD wages"},
		"currency format":     {cell("F4", 1234.5, `"$"#,##0.00`), "1 27713803912 1234.5 USD wages"},
		"leading zeros":       {cell("E4", 123, "000000"), "1 000123 1.5 USD wages"},
		"shown with exponent": {cell("E4", 400173123456, "0.00E+00"), "1 400173123456 1.5 USD wages"},
		"long text":           {cell("E4", "12345678901234567890", ""), "1 12345678901234567890 1.5 USD wages"},
		"long number":         {cell("E4", 1234567890123450, ""), "!line 4, payee_identifier was shortened"},
		"id became a date":    {cell("E4", 46152, "d-mmm"), "!line 4, payee_identifier was shortened"},
		"amount is a date":    {cell("F4", 46152, "d-mmm"), "!line 4, amount is formatted as a date"},
		"rounded by format":   {cell("F4", 1.505, "0.00"), "!more decimal places"},
		"far column":          {cell("XFD4", 1, ""), "!more than 256 columns"},
		"hidden row":          {workbook(t, func(f *excelize.File, _ setter) { _ = f.SetRowVisible("Sheet1", 4, false) }), "!line 4 is hidden"},
		"flat row":            {workbook(t, func(f *excelize.File, _ setter) { _ = f.SetRowHeight("Sheet1", 4, 0.5) }), "!line 4 is hidden"},
		"two tables": {workbook(t, func(f *excelize.File, _ setter) {
			other, _ := f.NewSheet("June")
			_ = f.CopySheet(0, other)
		}), "!several worksheets"},
		"cut off":   {rezip(t, plain, func(s string) string { return s[:strings.Index(s, "</sheetData>")] }), "!damaged"},
		"too large": {rezip(t, plain, func(s string) string { return s + strings.Repeat(" ", 64<<20) }), "!too large when unpacked"},
	})
}

func TestNoFieldIsSilentlyDropped(t *testing.T) {
	row := `[{"requestId":"1","debitParty":[{"key":"msisdn","value":"27710101999"}],"creditParty":[{"key":"msisdn","value":"27713803912"}],"amount":"1.50","currency":"USD"`
	h := newHub(t)
	if got := h.call("POST", "/batchtransactions", row+`,"payee_dfsp_id":"oldbank"}]`); got.status != 400 || !strings.Contains(got.text, "row 1, payee_dfsp_id is not a field") {
		t.Errorf("an unknown key: %d %s", got.status, got.text)
	}
	if got := h.batch("cycle," + header + "7," + wage); got.status != 202 || !strings.Contains(got.text, "the column cycle has no effect") {
		t.Errorf("an ignored column: %d %s", got.status, got.text)
	}
	if got := newHub(t).call("POST", "/batchtransactions", "\ufeff"+row+`,"subType":null}]`); got.status != 202 {
		t.Errorf("a byte-order mark and a key without a value: %d %s", got.status, got.text)
	}
}

func TestATransferWithAByteOrderMark(t *testing.T) {
	h := newHub(t)
	if first, again := h.call("POST", "/channel/transfer", "\ufeff"+payment), h.pay(); first.status != 200 || again.text != first.text {
		t.Errorf("with the mark %s, without it %s", first.text, again.text)
	}
}

func TestDuplicateBatches(t *testing.T) {
	now := time.Date(2026, 5, 31, 23, 0, 0, 0, time.UTC)
	h := newHubAt(t, func() time.Time { return now })
	other := strings.NewReplacer("1,", "2,", "1.50", "7").Replace(wage)
	exportedAgain := header + strings.NewReplacer("2,m", "8,m", "wages", "pay").Replace(other) + strings.Replace(wage, "1.50", "1.5", 1)
	send := func(tenant, id, file string) (batchID string, got answer) {
		got = h.batch(file, "Platform-TenantId: "+tenant, "X-CorrelationID: "+id)
		return strings.TrimPrefix(got.json["PollingPath"].(string), "/batch/Summary/"), got
	}
	first, _ := send("greenbank", "a", header+wage+other)
	if _, got := send("greenbank", "a", header+wage+other); got.json["possibleDuplicateOf"] != nil {
		t.Errorf("a repeat is its own duplicate: %s", got.text)
	}
	original, got := send("oldbank", "a", header+wage+other)
	if got.json["possibleDuplicateOf"] != nil {
		t.Errorf("another tenant's batch counts: %s", got.text)
	}
	now = now.Add(2 * time.Hour)
	id, got := send("greenbank", "b", exportedAgain)
	shown := h.call("GET", "/batch/Summary/"+id, "")
	if got.json["possibleDuplicateOf"] != first || shown.json["possibleDuplicateOf"] != first || shown.json["status"] != "HELD" {
		t.Errorf("reported as %s, shown as %s", got.text, shown.text)
	}
	for _, c := range []struct{ decision, opposite, status string }{{"approve", "reject", "IN_PROGRESS"}, {"reject", "approve", "CANCELLED"}} {
		id, got := send("oldbank", c.decision, exportedAgain)
		status := func() any {
			return h.call("GET", "/batch/Summary/"+id, "", "Platform-TenantId: oldbank").json["status"]
		}
		decide := func(verb string) error {
			return batch.Decide(t.Context(), h.client, "oldbank", id, batch.Decision{Approved: verb == "approve"})
		}
		if got.json["held"] != true || status() != "HELD" {
			t.Errorf("not held: %s, %v", got.text, status())
		}
		a, b, opposite := decide(c.decision), decide(c.decision), decide(c.opposite)
		if a != nil || b != nil || !errors.Is(opposite, sdk.ErrKeyReused) {
			t.Errorf("%s twice: %v and %v, then %s: %v", c.decision, a, b, c.opposite, opposite)
		}
		if _, again := send("oldbank", c.decision, exportedAgain); again.text != got.text || status() != c.status {
			t.Errorf("after %s the batch is %v, and a repeat gets %s", c.decision, status(), again.text)
		}
	}
	if err := batch.Decide(t.Context(), h.client, "oldbank", original, batch.Decision{}); !errors.Is(err, sdk.ErrNotFound) {
		t.Errorf("a batch that was not held: %v", err)
	}
}

func TestWhichLaterWagesAreHeld(t *testing.T) {
	const day = 24 * time.Hour
	wages := func(ids ...string) string {
		file := header
		for i, id := range ids {
			file += strings.NewReplacer("1,m", id+",m", "1.50", fmt.Sprint(i+1)).Replace(wage)
		}
		return file
	}
	withoutIDs := wages(batch.DefaultRequestID(1))
	for name, c := range map[string]struct {
		first, second string
		after         time.Duration
		duplicates    int
	}{
		"new ids on the next day":        {wages("a", "b"), wages("c", "d"), day, 0},
		"new ids on the next morning":    {wages("a", "b"), wages("c", "d"), 16 * time.Hour, 2},
		"one old id on the next day":     {wages("a", "b"), wages("c", "a"), day, 2},
		"no ids on the next day":         {wages("a", "b"), withoutIDs, day, 1},
		"ids after a file without them":  {withoutIDs, wages("c", "d"), day, 1},
		"the same file after two days":   {wages("a", "b"), wages("a", "b"), 2 * day, 2},
		"the same file after two months": {withoutIDs, withoutIDs, 60 * day, 1},
		"another file after two days":    {wages("a", "b"), withoutIDs, 2 * day, 0},
	} {
		t.Run(name, func(t *testing.T) {
			now := time.Date(2026, 5, 31, 17, 0, 0, 0, time.UTC)
			h := newHubAt(t, func() time.Time { return now })
			if got := h.batch(c.first, "X-CorrelationID: first"); got.status != 202 {
				t.Fatal(got.text)
			}
			now = now.Add(c.after)
			got := h.batch(c.second, "X-CorrelationID: second")
			if rows, _ := got.json["duplicateRows"].(float64); got.status != 202 || int(rows) != c.duplicates {
				t.Fatalf("want %d duplicates: %s", c.duplicates, got.text)
			}
			if c.duplicates == 0 {
				return
			}
			id := batch.ID("greenbank", "second")
			if err := batch.Decide(t.Context(), h.client, "greenbank", id, batch.Decision{Approved: true, NewRowsOnly: true}); err != nil {
				t.Fatal(err)
			}
			if shown := h.call("GET", "/batch/Summary/"+id, ""); shown.json["skipped"] != float64(c.duplicates) {
				t.Errorf("after an approval of the new rows: %s", shown.text)
			}
		})
	}
}

func TestSlowUploadsDoNotBlockOtherTenants(t *testing.T) {
	h := newHub(t)
	var uploads sync.WaitGroup
	defer uploads.Wait()
	for range 2 {
		body, client := io.Pipe()
		defer client.Close()
		r := httptest.NewRequest("POST", "/batchtransactions", body)
		r.Header.Set("Platform-TenantId", "oldbank")
		r.Header.Set("Content-Type", "application/json")
		uploads.Go(func() { h.mux.ServeHTTP(httptest.NewRecorder(), r) })
		if _, err := client.Write([]byte("[")); err != nil { // returns when the hub reads the body
			t.Fatal(err)
		}
	}
	if got := h.batch(header + wage); got.status != 202 {
		t.Errorf("%d %s", got.status, got.text)
	}
}
