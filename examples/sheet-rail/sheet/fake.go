package sheet

import (
	"io"
	"net/http"
	"strings"
	"time"
)

// FakeProvider responds to a POST of a sheet with its results at /fake/results, and with its statement at /fake/statement.
// It rejects an account that ends with 0002. One that ends with 0003 has no status yet in the results, and is paid in the statement.
func FakeProvider(now func() time.Time) http.Handler {
	routes := http.NewServeMux()
	routes.Handle("POST /fake/results", fakeFile(fakeResults))
	routes.Handle("POST /fake/statement", fakeFile(func(rows []row) [][]string { return fakeStatement(rows, now()) }))
	return routes
}

func fakeFile(write func([]row) [][]string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var rows []row
		content, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxRequest))
		if err == nil {
			rows, err = readRows(content)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		w.Header().Set("Content-Type", "text/csv")
		_, _ = w.Write(writeRows(write(rows))) // The caller is gone if this fails.
	}
}

func fakeStatus(r row) string {
	switch {
	case strings.HasSuffix(r["Account"], "0002"):
		return "error"
	case strings.HasSuffix(r["Account"], "0003"):
		return ""
	}
	return "success"
}

func fakeResults(rows []row) [][]string {
	results := [][]string{{"Submission", "Reference", "Amount", "Currency", "Status"}}
	for _, r := range rows {
		results = append(results, []string{r["Submission"], r["Reference"], r["Amount"], r["Currency"], fakeStatus(r)})
	}
	return results
}

func fakeStatement(rows []row, now time.Time) [][]string {
	day := now.UTC().Format(time.DateOnly)
	entries := [][]string{{"Date", "Transaction ID", "Type", "Reference", "Amount", "Currency"}}
	for _, r := range rows {
		if fakeStatus(r) != "error" {
			entries = append(entries, []string{day, "T-" + r["Reference"], "payment", r["Reference"], "-" + r["Amount"], r["Currency"]})
		}
	}
	return entries
}
