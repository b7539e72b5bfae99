//go:build reference

package iso20022

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// deviations are the members in which the reference library knowingly differs, by the end of their path.
var deviations = map[string][]string{
	"encoded": {"MsgId", "CreDtTm", "OrgnlId"},
	// It writes an organisation's identifier under PrvtId, and has no place for a note or a refund's reason.
	// It writes InstrId for a refund only, and so loses a request to pay.
	"encoded quotes POST": {"OrgId.Othr.Id", "PrvtId.Othr.Id", "InstrInf", "InstrId"},
	"encoded parties PUT": {"OrgId.Othr.Id", "PrvtId.Othr.Id"},
	// It reads InstrId as both a request to pay and a refund, and calls every initiator a business.
	"decoded quotes POST": {"note", "transactionRequestId", "originalTransactionId", "eason", "initiator", "initiatorType"},
	// It keeps the 0 of an unknown amount, and describes a party's error by its category.
	"decoded fxQuotes POST": {"Amount.amount=0"},
	"decoded parties PUT":   {"errorDescription"},
	// The library's message lacks these, as above.
	"read quotes POST": {"note", "refundReason", "transactionRequestId", "initiator", "initiatorType"},
}

// TestAgainstMojaloopsLibrary runs with test/ttk/run, which installs the library and the API definition.
func TestAgainstMojaloopsLibrary(t *testing.T) {
	samples, output := randomSamples(100), filepath.Join(t.TempDir(), "verdicts.json")
	judge := exec.CommandContext(t.Context(), "node", "testdata/judge.cjs", os.Getenv("ISO_MODULES"), os.Getenv("ISO_DEFINITION"), output)
	invalid := samples[3] // shows that the validator is effective
	invalid.ISO = bytes.Replace(invalid.ISO, []byte(`"ChrgBr"`), []byte(`"Other"`), 1)
	if err := os.WriteFile(output, must(json.Marshal(append(slices.Clone(samples), invalid))), 0o600); err != nil {
		t.Fatal(err)
	}
	if text, err := judge.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	var verdicts []struct {
		ISO, FSPIOP json.RawMessage
		Violations  []string
	}
	if err := json.Unmarshal(must(os.ReadFile(output)), &verdicts); err != nil || len(verdicts[len(samples)].Violations) == 0 {
		t.Fatalf("the judge accepts a transfer without ChrgBr (%v)", err)
	}
	differences := map[string]int{}
	for i, s := range samples {
		compare := func(direction string, ours, theirs []byte) {
			name := fmt.Sprint(direction, " ", s.Resource, " ", s.Method)
			a, b := must(parseTree(ours)), must(parseTree(theirs))
			for _, path := range append(a.leaves(), b.leaves()...) {
				known := slices.ContainsFunc(slices.Concat(deviations[direction], deviations[name]), func(end string) bool {
					return strings.HasSuffix(path, end) || strings.HasSuffix(path+"="+b.text(path), end)
				})
				if !known && !reflect.DeepEqual(a.get(path), b.get(path)) {
					differences[name+" "+path]++
				}
			}
		}
		compare("encoded", s.ISO, verdicts[i].ISO)
		compare("decoded", s.FSPIOP, verdicts[i].FSPIOP)
		read, problem := Decode(s.Envelope, verdicts[i].ISO)
		if problem != nil {
			t.Fatalf("%s: %v", verdicts[i].ISO, problem)
		}
		compare("read", s.FSPIOP, read.Body)
		for _, violation := range verdicts[i].Violations {
			differences[fmt.Sprint("invalid ", s.Resource, " ", s.Method, " ", violation)]++
		}
	}
	for difference, count := range differences {
		t.Errorf("%s (%d times)", difference, count)
	}
	t.Logf("%d messages", len(samples))
}
