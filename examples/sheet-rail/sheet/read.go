package sheet

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

type reading struct {
	Unreadable string     `json:"unreadable,omitempty"`
	Results    []result   `json:"results,omitzero"`
	Movements  []movement `json:"movements,omitzero"`
}

type result struct {
	Submission string   `json:"submission"`
	State      string   `json:"state"`
	Members    []member `json:"members"`
}

type member struct {
	Reference string `json:"reference"`
	State     string `json:"state"`
	Amount    amount `json:"amount"`
}

type movement struct {
	Kind              string `json:"kind"`
	Reference         string `json:"reference,omitempty"`
	Original          string `json:"original,omitempty"`
	ProviderReference string `json:"providerReference"`
	Amount            amount `json:"amount"`
}

// row has its cells by their headings.
type row map[string]string

func (r row) has(headings ...string) bool {
	return !slices.ContainsFunc(headings, func(heading string) bool {
		_, found := r[heading]
		return !found
	})
}

const maxRows = 50_000

func readRows(content []byte) (rows []row, _ error) {
	reader := csv.NewReader(bytes.NewReader(bytes.TrimPrefix(content, []byte("\ufeff"))))
	headings, err := reader.Read()
	for err == nil && len(rows) <= maxRows {
		var cells []string
		if cells, err = reader.Read(); err != nil {
			break
		}
		r := row{}
		for i, heading := range headings {
			r[heading] = strings.TrimSpace(cells[i])
		}
		if len(r) < len(headings) {
			return nil, errors.New("two columns have the same heading")
		}
		rows = append(rows, r)
	}
	switch {
	case err == nil:
		return nil, fmt.Errorf("the sheet has more than %d rows", maxRows)
	case !errors.Is(err, io.EOF):
		return nil, err
	case len(rows) == 0:
		return nil, errors.New("the sheet has no rows")
	}
	return rows, nil
}

// read fails for the whole file if it cannot read one row. Its errors quote no cell, because every operator sees them.
func read(content []byte) (reading, error) {
	rows, err := readRows(content)
	switch {
	case err != nil:
		return reading{}, err
	case rows[0].has("Submission", "Reference", "Amount", "Currency", "Status"):
		return readResults(rows)
	case rows[0].has("Transaction ID", "Type", "Reference", "Amount", "Currency"):
		return readStatement(rows), nil
	}
	return reading{}, errors.New("the sheet has neither the columns of results nor those of a statement")
}

var states = map[string]string{"success": "done", "error": "rejected", "": "pending"}

// readResults calls the whole pending, so that a row which the sheet omits is not paid.
func readResults(rows []row) (reading, error) {
	whole := result{Submission: rows[0]["Submission"], State: "pending"}
	seen := map[string]bool{}
	for i, r := range rows {
		state, listed := states[r["Status"]]
		switch {
		case !listed:
			return reading{}, fmt.Errorf("the status in row %d must be success, error or empty", i+2)
		case r["Submission"] != whole.Submission:
			return reading{}, fmt.Errorf("row %d is of another submission than the first", i+2)
		case seen[r["Reference"]]:
			return reading{}, fmt.Errorf("row %d repeats a reference", i+2)
		}
		seen[r["Reference"]] = true
		whole.Members = append(whole.Members, member{r["Reference"], state, amount{r["Amount"], r["Currency"]}})
	}
	return reading{Results: []result{whole}}, nil
}

// readStatement leaves the validation of kinds and amounts to payhub.
func readStatement(rows []row) (found reading) {
	for _, r := range rows {
		m := movement{Kind: r["Type"], ProviderReference: r["Transaction ID"], Amount: amount{r["Amount"], r["Currency"]}}
		if m.Kind == "payment" {
			m.Reference = r["Reference"]
		} else {
			m.Original = r["Reference"]
		}
		found.Movements = append(found.Movements, m)
	}
	return found
}
