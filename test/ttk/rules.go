package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// exchangeOracle is the name under which the toolkit says who exchanges currencies.
const exchangeOracle = "hub_1"

// asksForProvider is the operation that the hub's rules leave out and the toolkit's own have.
const asksForProvider = "/services/FXP/{SourceCurrency}/{TargetCurrency}"

// writeRules gives the toolkit the hub's rules. Those for exchanges cannot be met as they are, so they are completed: the toolkit's own
// rule says who exchanges, a rate holds beyond 2025, and who names only what arrives pays as much, not 500 whatever it is: amounts
// decide what the toolkit does then.
func (s *suite) writeRules(dir string) error {
	for _, name := range []string{"rules_callback", "rules_validation", "rules_response"} {
		text, err := os.ReadFile(filepath.Join(s.corpus, "rules/hub", name, "default.json"))
		if err != nil {
			return err
		}
		if name == "rules_callback" {
			if text, err = s.callbackRules(text); err != nil {
				return err
			}
		}
		if err := os.WriteFile(filepath.Join(dir, "spec_files", name, "default.json"), text, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// callbackRules puts the shipped rules first, because the first match counts.
func (s *suite) callbackRules(text []byte) ([]byte, error) {
	for _, change := range [][2]string{
		{`"expiration": "2025-`, `"expiration": "2099-`},
		{`conversionTerms.sourceAmount.amount || 500`, `conversionTerms.sourceAmount.amount || fxQuoteBody.conversionTerms.targetAmount.amount`},
	} {
		if bytes.Count(text, []byte(change[0])) != 1 {
			return nil, fmt.Errorf("the hub's rules have not once %s: see what has become of their rule for POST /fxQuotes", change[0])
		}
		text = bytes.Replace(text, []byte(change[0]), []byte(change[1]), 1)
	}
	own, err := os.ReadFile(filepath.Join(s.toolkit(), "spec_files/rules_callback/default.json"))
	if err != nil {
		return nil, err
	}
	var shipped, hub, toolkit []json.RawMessage
	ours, err := os.ReadFile(filepath.Join(s.folder, "../../deploy/mojaloop/toolkit-rules.json"))
	if err = cmp.Or(err, json.Unmarshal(ours, &shipped)); err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, &hub); err != nil {
		return nil, err
	}
	if err := json.Unmarshal(own, &toolkit); err != nil {
		return nil, err
	}
	for _, rule := range toolkit {
		if bytes.Contains(rule, []byte(asksForProvider)) {
			return json.Marshal(append(slices.Concat(shipped, hub), rule))
		}
	}
	return nil, fmt.Errorf("the toolkit's own rules have none for %s", asksForProvider)
}
