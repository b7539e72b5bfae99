package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// The bar for the golden path: what the reference SDK cannot, and every assertion that contradicts no document.
const (
	wantTotal  = 564
	wantPassed = 540
	// wantCredited is the number of valid transfers in the collections. Each is of 100 USD.
	wantCredited = 9
)

// missing is an assertion that is not passed, and why.
type missing struct {
	Where   string `json:"where"` // collection / case / request / assertion
	Verdict string `json:"verdict"`
}

var collections = []string{
	"p2p_happy_path.json", "get_quotes_transfers.json", "negative_scenarios/parties_negative.json",
	"negative_scenarios/quotes_negative.json", "negative_scenarios/transfers_negative.json",
}

// runPayee runs the golden path with bluebank as payee. What is not passed must be what was written down, with its reason.
func (s *suite) runPayee(ctx context.Context, h *hub, update bool) error {
	if err := configure(ctx, map[string]any{"CALLBACK_ENDPOINT": h.scheme + "bluebank"}); err != nil {
		return err
	}
	if err := s.goldenPath(ctx, update); err != nil {
		return err
	}
	if err := h.awaitBalance(ctx, "bluebank", "blue-1", wantCredited*100_00); err != nil {
		return err
	}
	fmt.Printf("ttk: payee  all %d transfers are credited\n", wantCredited)
	return nil
}

// goldenPath runs all collections once.
func (s *suite) goldenPath(ctx context.Context, update bool) error {
	began, total, good := time.Now(), 0, 0
	var failed []string
	var record []passed
	for _, file := range collections {
		r, err := s.runCollection(ctx, file, "bluebank", map[string]any{"toIdValue": "27713803912"})
		if err != nil {
			return err
		}
		fmt.Printf("ttk: payee  %-45s %3d of %3d\n", file, r.Runtime.Passed, r.Runtime.Total)
		total, good = total+r.Runtime.Total, good+r.Runtime.Passed
		record = append(record, passed{
			Collection: file, Cases: len(r.Cases), Assertions: r.Runtime.Total, Passed: r.Runtime.Passed, Missing: r.Runtime.Total - r.Runtime.Passed,
		})
		failed = append(failed, r.failed(strings.TrimSuffix(filepath.Base(file), ".json"))...)
	}
	fmt.Printf("ttk: payee  golden path: %d of %d assertions in %s\n", good, total, time.Since(began).Round(time.Second))
	if err := s.compare(failed, update); err != nil {
		return err
	}
	if total != wantTotal || good < wantPassed {
		return fmt.Errorf("payee: %d of %d assertions, and it must be at least %d of %d", good, total, wantPassed, wantTotal)
	}
	return s.keep(record, update)
}

// failed lists the assertions that are not passed.
func (r report) failed(collection string) (list []string) {
	for _, c := range r.Cases {
		for _, q := range c.Requests {
			for _, a := range q.Request.Tests.Assertions {
				if a.Result.Status != "SUCCESS" {
					where := strings.Join([]string{collection, c.Name, q.Request.Description, a.Description}, " / ")
					list = append(list, where)
					fmt.Printf("ttk:        not passed: %s: %s\n", where, strings.ReplaceAll(a.Result.Message, "\n", " "))
				}
			}
		}
	}
	return list
}

// compare holds what was not passed against what was written down.
func (s *suite) compare(failed []string, update bool) error {
	file := filepath.Join(s.folder, "missing.json")
	var known []missing
	text, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(text, &known)
	}
	if err != nil && !update {
		return err
	}
	if update {
		return writeMissing(file, known, failed)
	}
	left := slices.Clone(failed)
	var gone []string
	for _, m := range known {
		if i := slices.Index(left, m.Where); i >= 0 {
			left = slices.Delete(left, i, i+1)
		} else {
			gone = append(gone, m.Where)
		}
	}
	if len(left) > 0 {
		return fmt.Errorf("not passed, and not in missing.json:\n  %s", strings.Join(left, "\n  "))
	}
	if len(gone) > 0 {
		return fmt.Errorf("passed now, take it out of missing.json:\n  %s", strings.Join(gone, "\n  "))
	}
	return nil
}

func writeMissing(file string, known []missing, failed []string) error {
	list := []missing{}
	for _, where := range failed {
		m := missing{Where: where, Verdict: "not judged yet"}
		if i := slices.IndexFunc(known, func(k missing) bool { return k.Where == where }); i >= 0 {
			m = known[i]
		}
		list = append(list, m)
	}
	text, err := json.MarshalIndent(list, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(file, append(text, '\n'), 0o644)
}
