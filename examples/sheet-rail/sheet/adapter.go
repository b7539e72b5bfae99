// Package sheet is an adapter without state for the rail contract. It exports a submission as CSV, and imports results and statements.
package sheet

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"net/http"
	"regexp"
	"strings"
)

const capabilities = `{"operations": ["payout"], "noQuery": true, "submissions": {"files": true, "manual": true}}`

// maxRequest has room for payhub's largest upload in base64.
const maxRequest = 48 << 20

type amount struct {
	Amount   string `json:"amount"`
	Currency string `json:"currency"`
}

type file struct {
	Name      string `json:"name"`
	MediaType string `json:"mediaType"`
	Content   []byte `json:"content"`
}

type submission struct {
	Members []struct {
		ShortReference, Name string
		Party                struct{ PartyIdentifier string }
		Amount               amount
	}
}

// Adapter serves the contract.
func Adapter() http.Handler {
	routes := http.NewServeMux()
	routes.HandleFunc("GET /capabilities", func(w http.ResponseWriter, _ *http.Request) { respond(w, json.RawMessage(capabilities)) })
	routes.HandleFunc("POST /submissions/{id}/file", func(w http.ResponseWriter, r *http.Request) {
		var s submission
		if decode(w, r, &s) {
			respond(w, export(r.PathValue("id"), s))
		}
	})
	routes.HandleFunc("POST /responses", func(w http.ResponseWriter, r *http.Request) {
		var uploaded file
		if !decode(w, r, &uploaded) {
			return
		}
		found, err := read(uploaded.Content)
		if err != nil {
			found = reading{Unreadable: err.Error()}
		}
		respond(w, found)
	})
	return routes
}

func export(id string, s submission) file {
	rows := [][]string{{"Submission", "Reference", "Name", "Account", "Amount", "Currency"}}
	for _, m := range s.Members {
		rows = append(rows, []string{id, m.ShortReference, asText(m.Name), asText(m.Party.PartyIdentifier), m.Amount.Amount, m.Amount.Currency})
	}
	return file{Name: id + ".csv", MediaType: "text/csv", Content: writeRows(rows)}
}

var phoneNumber = regexp.MustCompile(`^\+[0-9]+$`)

// asText keeps a spreadsheet from running a cell as a formula.
func asText(cell string) string {
	if strings.IndexAny(cell, "=+-@\t\r") == 0 && !phoneNumber.MatchString(cell) {
		return "'" + cell
	}
	return cell
}

func writeRows(rows [][]string) []byte {
	var content bytes.Buffer
	_ = csv.NewWriter(&content).WriteAll(rows) // A buffer cannot fail.
	return content.Bytes()
}

func decode(w http.ResponseWriter, r *http.Request, into any) (ok bool) {
	err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxRequest)).Decode(into)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
	}
	return err == nil
}

func respond(w http.ResponseWriter, body any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(body) // payhub repeats a request whose response is lost.
}
