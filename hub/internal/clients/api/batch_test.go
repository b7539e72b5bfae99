package api_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"mime/multipart"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/signature"
	"github.com/payhub/payhub/internal/testkit"
)

const columns = "id,request_id,payment_mode,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,amount,currency,note\n"

// line is a good row with an id.
func line(id string) string {
	return "0," + id + ",closedloop,msisdn,27710101999,msisdn,27713803912,10.50,USD,wages\n"
}

// form makes a request body of a CSV file, and its Content-Type.
func form(t testing.TB, csv string) (body, header string) {
	t.Helper()
	var out bytes.Buffer
	w := multipart.NewWriter(&out)
	part, err := w.CreateFormFile("data", "wages.csv")
	if err == nil {
		_, err = part.Write([]byte(csv))
	}
	if err == nil {
		err = w.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
	return out.String(), "Content-Type: " + w.FormDataContentType()
}

// batch sends a CSV file.
func (h *hub) batch(csv string, headers ...string) answer {
	h.Helper()
	body, header := form(h, csv)
	return h.call("POST", "/batchtransactions", body, append([]string{header, "Type: csv", "Purpose: wages"}, headers...)...)
}

// kept gives the rows that the engine has, and the batch.
func (h *hub) kept() (rows []contract.BatchRow, order contract.BatchOrder) {
	h.Helper()
	h.engine.mu.Lock()
	defer h.engine.mu.Unlock()
	parts := map[int][]contract.BatchRow{}
	for _, i := range h.once {
		var part []contract.BatchRow
		if text := i.variables["rows"]; text != nil {
			if err := json.Unmarshal(text, &part); err != nil {
				h.Fatal(err)
			}
			parts[(part[0].Row-1)/contract.BatchPart] = part
		}
		if text := i.variables["batch"]; text != nil {
			if err := json.Unmarshal(text, &order); err != nil {
				h.Fatal(err)
			}
		}
	}
	for i := range len(parts) {
		rows = append(rows, parts[i]...)
	}
	return rows, order
}

func TestAFileBecomesABatch(t *testing.T) {
	h := newHub(t)
	file := columns + line("r-1") + "1,r-2,,ACCOUNT_ID,a-1,email,b@example.org,0.07,USD,\"rent, \"\"may\"\"\"\n" +
		"2,r-3,closedloop,msisdn,27710101999,msisdn,27713803912,1.005,KWD,\n"
	got := h.batch(file)
	path, _ := got.json["PollingPath"].(string)
	if got.status != 202 || !strings.HasPrefix(path, "/batch/Summary/") || got.json["SuggestedCallbackSeconds"] != "120" {
		t.Fatalf("%+v", got)
	}
	rows, order := h.kept()
	text, _ := json.Marshal(rows)
	want := `[{"row":1,"requestId":"r-1","payer":{"partyIdType":"MSISDN","partyIdentifier":"27710101999"},"payee":{"partyIdType":"MSISDN","partyIdentifier":"27713803912"},"payeeTenant":"bluebank","amount":{"amount":"10.50","currency":"USD"},"note":"wages"},` +
		`{"row":2,"requestId":"r-2","payer":{"partyIdType":"ACCOUNT_ID","partyIdentifier":"a-1"},` +
		`"payee":{"partyIdType":"EMAIL","partyIdentifier":"b@example.org"},` +
		`"payeeTenant":"bluebank","amount":{"amount":"0.07","currency":"USD"},"note":"rent, \"may\""},` +
		`{"row":3,"requestId":"r-3","payer":{"partyIdType":"MSISDN","partyIdentifier":"27710101999"},"payee":{"partyIdType":"MSISDN","partyIdentifier":"27713803912"},"payeeTenant":"bluebank","amount":{"amount":"1.005","currency":"KWD"}}]`
	if string(text) != want {
		t.Errorf("got  %s\nwant %s", text, want)
	}
	if order.Payments != 3 || fmt.Sprint(order.Amounts) != "[1.005 KWD 10.57 USD]" || order.FileName != "wages.csv" || order.Purpose != "wages" {
		t.Errorf("%+v", order)
	}
	shown := h.call("GET", path, "")
	if shown.status != 200 || shown.json["total"] != 3.0 || shown.json["ongoing"] != 3.0 || shown.json["status"] != "IN_PROGRESS" || shown.json["totalAmount"] != nil {
		t.Errorf("%+v", shown)
	}
	if other := h.call("GET", path, "", "Platform-TenantId: bluebank"); other.status != 404 {
		t.Errorf("another tenant's batch: %+v", other)
	}
	before := h.count()
	again := h.batch(strings.ReplaceAll(file, "\n", "\r\n"))
	if again.status != 202 || again.text != got.text || again.header.Get("X-Idempotency-Replayed") != "true" || h.count() != before {
		t.Errorf("the same rows with other line ends: %+v", again)
	}
	if other := h.batch(file + line("r-4")); other.status != 409 || other.json["errorCode"] != "TransactionExists" {
		t.Errorf("another file under the same id: %+v", other)
	}
	if strings.Contains(h.log.String(), "27710101999") {
		t.Error("personal data is in the log")
	}
}

// All of these are the same rows.
func TestSpellingsOfAFile(t *testing.T) {
	want := ""
	good := columns + line("r-1") + line("r-2")
	for name, file := range map[string]string{
		"plain": good, "a byte order mark": "\xef\xbb\xbf" + good, "CRLF": strings.ReplaceAll(good, "\n", "\r\n"), "semicolons": strings.ReplaceAll(good, ",", ";"),
		"no line end": strings.TrimSpace(good), "quotes": strings.ReplaceAll(good, "27710101999", `"27710101999"`), "blanks": strings.ReplaceAll(good, ",", " , "),
		"empty lines": strings.ReplaceAll(good, "\n", "\n\n"), "other columns": "cycle," + strings.ReplaceAll(good, "\n0,", "\n7,0,"),
	} {
		h := newHub(t)
		if got := h.batch(file); got.status != 202 {
			t.Errorf("%s: %d %s", name, got.status, got.text)
			continue
		}
		_, order := h.kept()
		if want == "" {
			want = order.File
		}
		if order.File != want || order.Payments != 2 {
			t.Errorf("%s: other rows", name)
		}
	}
}

// A file with a mistake is refused as a whole, and the answer says where the mistake is.
func TestWhatIsWrongWithAFile(t *testing.T) {
	with := func(old, text string) string {
		return columns + line("r-1") + strings.Replace(line("r-2"), old, text, 1)
	}
	for name, c := range map[string]struct{ file, where string }{
		"empty":             {"", "the file is empty"},
		"names alone":       {columns, "the file has no payments"},
		"missing columns":   {"id,request_id\n1,2\n", "line 1, amount is missing"},
		"an unknown column": {strings.Replace(with("", ""), "note", "remark", 1), "line 1, column 10 has a name that is not a column"},
		"a column twice":    {strings.Replace(with("", ""), "note", "id", 1), "line 1, column 10 has the name of a column before it"},
		"a field too few":   {with(",wages", ""), "line 3 has 9 columns, and the first line names 10"},
		"a split amount": {
			strings.Replace(with("10.50,USD,wages", "USD,1,000.50"), "amount,currency", "currency,amount", 1),
			"line 3 has an amount that seems to go on in the next column",
		},
		"a bare quote":         {with("wages", `wa"ges`), `line 3, column`},
		"an open quote":        {with("wages", `"wages`), `line 3, column 73 has a field in quotes that does not end`},
		"a decimal too many":   {with("10.50", "10.505"), "line 3, amount has more decimal places than USD has"},
		"two decimal commas":   {with("10.50", `"10,50,1"`), "line 3, amount must be a decimal number"},
		"a negative amount":    {with("10.50", "-10.50"), "line 3, amount must be above zero"},
		"an exponent":          {with("10.50", "1e3"), "line 3, amount must be a decimal number"},
		"no amount":            {with("10.50", ""), "line 3, amount is missing"},
		"a wrong currency":     {with("USD", "dollar"), "line 3, currency is not a currency of ISO 4217"},
		"no payer":             {with("27710101999", ""), "line 3, payer_identifier is missing"},
		"no phone number":      {with("27710101999", "abc"), "line 3, payer_identifier must be a phone number"},
		"a strange party":      {with("msisdn", "face"), "line 3, payer_identifier_type must be one of"},
		"another way to pay":   {with("closedloop", "cheque"), "line 3, payment_mode must be closedloop"},
		"a huge field":         {with("wages", strings.Repeat("x", 1<<20)), "line 3, note must be printable text of at most 256 bytes"},
		"a line in a field":    {with("wages", "\"a\nb\""), "line 3, note must be printable text"},
		"an id twice":          {with("r-2", "r-1"), "line 3, request_id is that of line 2"},
		"sums that do not fit": {with("10.50", "92233720368547758.07"), "line 3, amount is too large"},
		"not UTF-8":            {with("wages", "\xe7\xe0\xf0\xef\xeb\xe0\xf2\xe0"), "the file is not UTF-8"},
		"an unknown payee":     {strings.Replace(with("wages", "redbank"), "note", "payee_dfsp_id", 1), "payee_dfsp_id does not name an institution"},
	} {
		h := newHub(t)
		got := h.batch(c.file)
		if got.status != 400 || !strings.Contains(strings.ReplaceAll(got.text, `\"`, `"`), c.where) || h.count() != 0 {
			t.Errorf("%s: %d %.600s, want %q", name, got.status, got.text, c.where)
		}
	}
	h := newHub(t)
	got := h.batch(columns + strings.Repeat("0,,,,,,,,,\n", 1000))
	if errors, _ := got.json["errors"].([]any); len(errors) != 101 || !strings.Contains(got.text, "more errors") {
		t.Errorf("a thousand bad rows: %d errors listed", len(errors))
	}
}

// Legitimate repeats are paid: two rows with the same payee and amount are two payments.
func TestTheSamePayeeTwice(t *testing.T) {
	h := newHub(t)
	h.batch(columns + line("r-1") + line("r-2"))
	if rows, _ := h.kept(); len(rows) != 2 {
		t.Errorf("%d rows", len(rows))
	}
}

func TestABatchInJSON(t *testing.T) {
	row := `{"requestId":"r-1","debitParty":[{"key":"msisdn","value":"27710101999"}],"creditParty":[{"key":"MSISDN","value":"27713803912"}],"paymentMode":"closedloop","amount":"10.50","currency":"USD","descriptionText":"wages"}`
	h := newHub(t)
	if got := h.call("POST", "/batchtransactions", "["+row+"]", "Type: raw"); got.status != 202 {
		t.Fatalf("%+v", got)
	}
	_, inJSON := h.kept()
	if got := newHub(t).call("POST", "/batchtransactions", "["+row+"]", "Type: raw", "Content-Type: text/plain"); got.status != 202 {
		t.Errorf("as text/plain: %+v", got)
	}
	h = newHub(t)
	h.batch(columns + line("r-1"))
	if _, inCSV := h.kept(); inCSV.File != inJSON.File {
		t.Error("the same row is another one in CSV")
	}
	for body, where := range map[string]string{
		"": "the body is not a JSON array", "{}": "the body is not a JSON array", "[]": "no payments", "[" + row: "the body is cut off", "[" + row + "] 7": "the body has data after",
		"[" + row + "," + row + "]": "row 2, requestId is that of row 1", "[" + row + ",7]": "row 2 is not a JSON object", "[" + row + ",}": "row 2 is not JSON",
		"[" + strings.Replace(row, `"10.50"`, "true", 1) + "]":      "row 1, amount must be a string",
		"[" + strings.Replace(row, `"amount"`, `"Amount"`, 1) + "]": "row 1, ",
	} {
		h := newHub(t)
		if got := h.call("POST", "/batchtransactions", body); got.status != 400 || !strings.Contains(got.text, where) || h.count() != 0 {
			t.Errorf("%s: %d %s, want %q", body, got.status, got.text, where)
		}
	}
}

func TestHeadersOfABatch(t *testing.T) {
	for header, where := range map[string]string{
		"Type: raw": "Type must be csv", "-X-CorrelationID": "X-CorrelationID is missing", "X-CallbackURL: http://10.0.0.1/": "X-CallbackURL", "Platform-TenantId: redbank": "names no tenant",
		"Content-Type: text/plain": "Content-Type must be", "Content-Type: multipart/form-data; boundary=x": "data is missing",
	} {
		h := newHub(t)
		if got := h.batch(columns+line("r-1"), header); got.status/100 != 4 || !strings.Contains(got.text, where) || h.count() != 0 {
			t.Errorf("%s: %d %s", header, got.status, got.text)
		}
	}
}

// A large file is in the log as many small entries, and is one batch. The upload has a deadline in real time, so only
// The slow tier sends fifty thousand rows.
func TestALargeFile(t *testing.T) {
	n := testkit.Scale(2_000, 50_000)
	var file strings.Builder
	file.WriteString(columns)
	for i := range n {
		file.WriteString(line(fmt.Sprint("r-", i)))
	}
	h := newHub(t)
	const perFile = 5 // the batch, its key, its payers, and the claims of its day and of its file
	if got := h.batch(file.String()); got.status != 202 || h.count() != perFile+n/contract.BatchPart {
		t.Fatalf("%d %s, %d instances", got.status, got.text, h.count())
	}
	rows, order := h.kept()
	if len(rows) != n || order.Payments != n || fmt.Sprint(order.Amounts) != fmt.Sprintf("[%d.00 USD]", n*21/2) {
		t.Errorf("%d rows, %+v", len(rows), order)
	}
	for _, i := range h.once {
		if size := len(i.variables["rows"]); size > 64<<10 {
			t.Fatalf("an entry has %d bytes", size)
		}
	}
}

// A file is signed as Payment Hub EE signs one, over its lines and not over the form around them; or, as a JWS, with the whole body.
func TestASignedFile(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	file := columns + line("r-1") + line("r-2")
	for _, scheme := range []signature.Scheme{signature.PHEE, signature.JWS} {
		h, s := signing(t, scheme, now)
		body, header := form(t, strings.ReplaceAll(file, "\n", "\r\n"))
		covered := body
		if scheme == signature.PHEE {
			covered = strings.TrimSpace(file)
		}
		headers := append(signed(t, s, "/batchtransactions", covered, now), header)
		if got := h.call("POST", "/batchtransactions", strings.Replace(body, "10.50", "99.50", 1), headers...); got.status != 400 || got.json["errorCode"] != "InvalidJsonWebSignature" || h.count() != 0 {
			t.Errorf("%s, another amount: %d %s", scheme, got.status, got.text)
		}
		if got := h.call("POST", "/batchtransactions", body, headers...); got.status != 202 {
			t.Errorf("%s: %d %s", scheme, got.status, got.text)
		}
	}
}

// Whatever a file holds: it is refused and nothing is kept, or it is taken with all its rows, and the same again is the same batch.
func FuzzBatchFile(f *testing.F) {
	for _, seed := range []string{columns + line("r-1"), strings.ReplaceAll(columns+line("r-1"), ",", ";"), "\xef\xbb\xbf\"id\",\"\n", columns + `1,"a""b",,,,,,,,` + "\n", "request_id\r\n\"\r\n"} {
		f.Add(seed)
	}
	shared := newHub(f)
	f.Fuzz(func(t *testing.T, file string) {
		h := &hub{TB: t, engine: shared.engine, mux: shared.mux, log: shared.log}
		key, before := fmt.Sprintf("X-CorrelationID: %x", sha256.Sum256([]byte(file))), h.count()
		got := h.batch(file, key)
		if got.status != 202 {
			if got.status >= 500 || h.count() != before {
				t.Fatalf("%d %s", got.status, got.text)
			}
			return
		}
		const perFile = 6 // It includes the registers of the day's claims and of the file's.
		if lines := strings.Count(file, "\n") + 1; h.count()-before > perFile+lines/contract.BatchPart {
			t.Fatalf("%d lines became %d instances", lines, h.count()-before)
		}
		if again := h.batch(file, key); again.status != 202 || again.text != got.text {
			t.Fatalf("first %s, again %d %s", got.text, again.status, again.text)
		}
	})
}
