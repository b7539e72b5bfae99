//go:build slow

package node_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
)

// canaries are the personal data of one payment: nobody else has these numbers and addresses.
func canaries(i int) (phone, mail, card, holder string) {
	card = fmt.Sprintf("41110000%07d", i)
	return fmt.Sprintf("2783%07d", 1000000+i*37), fmt.Sprintf("canary.%d@birds.example", i), card + checkDigit(card), fmt.Sprintf("Canary%dFinch", i)
}

// checkDigit is the one that makes a card's number right (Luhn).
func checkDigit(number string) string {
	sum := 0
	for i := range number {
		d := int(number[len(number)-1-i] - '0')
		if i%2 == 0 {
			if d *= 2; d > 9 {
				d -= 9
			}
		}
		sum += d
	}
	return fmt.Sprint((10 - sum%10) % 10)
}

// 1,000 pieces of personal data go through payments, with all records exported and the most talkative log. None is found
// outside: in the log, the metrics, the exported files. The operations store, which is inside, has them.
func TestPersonalDataStaysInside(t *testing.T) {
	data, outside := t.TempDir(), t.TempDir()
	p := start(t, data, "--log.level", "debug", "--exporters",
		fmt.Sprintf("[{kind: file, dir: %q, filter: {records: [event, command, rejection], include: [usual, job-batch, process-event, created-once]}}]", outside))
	const payments = 250
	for i := range payments {
		phone, mail, card, holder := canaries(i)
		body := fmt.Sprintf(`{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"27710101999"}},
			"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q}},"amount":{"amount":"0.01","currency":"USD"},
			"note":"for %s, card %s","customData":[{"key":"firstName","value":%q}]}`, phone, mail, card, holder)
		testkit.Eventually(t, "the payment is admitted", func() bool { return p.post(fmt.Sprint("canary-", i), body) })
	}
	if code, out := p.pay("canary-last", "0.50"); code != 0 { // a whole one, to parties that are there
		t.Fatal(out)
	}
	last, _, _, _ := canaries(payments - 1)
	testkit.Eventually(t, "the operations store has the last payee", func() bool { return strings.Contains(content(t, data, "operations.db"), last) })
	_, metrics := p.get("http://" + p.Addresses.Management + "/metrics")
	if code := p.End(syscall.SIGTERM); code != 0 {
		t.Errorf("exit code %d", code)
	}
	files := content(t, outside, "")
	if n := strings.Count(files, "masked-"); n < payments || !strings.Contains(files, `"valueType":"VARIABLE"`) {
		t.Errorf("%d values are masked in %d bytes of files", n, len(files))
	}
	known := map[string]bool{"27710101999": true, "27713803912": true}
	for i := range payments {
		phone, mail, card, holder := canaries(i)
		known[phone], known[mail], known[card], known[holder] = true, true, true, true
	}
	for where, text := range map[string]string{"log": p.Log(), "metrics": metrics, "exported files": files} {
		if canary, at := first(text, known); canary != "" {
			t.Errorf("%s is in the %s: …%s…", canary, where, text[max(0, at-200):min(len(text), at+100)])
		}
	}
}

// post sends a transfer. It returns false if the hub sheds load.
func (p *process) post(id, body string) (admitted bool) {
	p.t.Helper()
	request, err := http.NewRequest(http.MethodPost, "http://"+p.Addresses.HTTP+"/channel/transfer", strings.NewReader(body))
	if err != nil {
		p.t.Fatal(err)
	}
	request.Header.Set("Platform-TenantId", "greenbank")
	request.Header.Set("X-CorrelationID", id)
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		p.t.Fatal(err)
	}
	defer response.Body.Close()
	answer, _ := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK && response.StatusCode != http.StatusTooManyRequests {
		p.t.Fatalf("%d %s", response.StatusCode, answer)
	}
	return response.StatusCode == http.StatusOK
}

// first finds one of the known texts. All begin with one of a few stems, which are looked for: the files are large.
func first(text string, known map[string]bool) (canary string, at int) {
	for _, stem := range []string{"2783", "277", "4111", "canary.", "Canary"} {
		for from := 0; ; {
			next := strings.Index(text[from:], stem)
			if next < 0 {
				break
			}
			from += next + 1
			for _, size := range []int{11, 12, 13, 14, 15, 16, 22, 23, 24} {
				if end := from - 1 + size; end <= len(text) && known[text[from-1:end]] {
					return text[from-1 : end], from - 1
				}
			}
		}
	}
	return "", 0
}

// content is all that is in the files of a folder whose names begin so, unpacked.
func content(t *testing.T, dir, prefix string) string {
	t.Helper()
	var all bytes.Buffer
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || !strings.HasPrefix(e.Name(), prefix) {
			return err
		}
		f, err := os.Open(path)
		if err != nil {
			return nil //nolint:nilerr // SQLite has removed it
		}
		defer f.Close()
		var in io.Reader = f
		if strings.HasSuffix(path, ".gz") {
			if in, err = gzip.NewReader(f); err != nil {
				return err
			}
		}
		_, err = io.Copy(&all, in)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all.String()
}
