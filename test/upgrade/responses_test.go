//go:build integration || slow

package upgrade

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/executable"
)

// exchange is a request that worked in a release, with the facts of its response.
type exchange struct {
	Request string   `json:"request"`
	Facts   []string `json:"facts"`
}

// script is a set of requests with the settings that they need.
type script struct {
	// recording is the pattern of its files, and formats are the data formats that have one.
	recording string
	formats   []int
	start     func(t *testing.T, binary string, format int) *client
	record    func(*client) []exchange
}

const (
	pollInterval = 200 * time.Millisecond
	// hangTimeout is longer than the deadline after which a payment is in doubt.
	hangTimeout = time.Minute
	// settleTime lets a release's store and exporter catch up while its responses are recorded.
	settleTime = 1500 * time.Millisecond
)

func TestResponsesOfTheRelease(t *testing.T) {
	testScript(t, script{
		recording: "testdata/responses/format%d.json.gz", formats: releasedFormats, start: newClient,
		record: func(c *client) []exchange {
			return append(c.recordScript("testdata/requests.txt"), c.recordRoutes()...)
		},
	})
}

func testScript(t *testing.T, s script) {
	if *release != "" {
		writeResponses(t, s, *release)
	}
	binary := executable.Path(t)
	differences := regexp.MustCompile("^(" + strings.Join(linesOf(t, "testdata/responses/differences.txt"), "|") + ")$")
	for i, format := range s.formats {
		if i < len(s.formats)-1 && !testkit.InSlowTier() { // The promise is to the programs of the last release.
			continue
		}
		t.Run(fmt.Sprint("format ", format), func(t *testing.T) {
			t.Parallel()
			c := s.start(t, binary, format)
			for _, e := range readResponses(t, fmt.Sprintf(s.recording, format)) {
				e.Facts = slices.DeleteFunc(e.Facts, func(fact string) bool {
					return differences.MatchString(fmt.Sprintf("%d %s => %s", format, e.Request, fact))
				})
				c.replay(e)
			}
		})
	}
}

func (c *client) replay(e exchange) {
	r, complete := c.parse(e.Request)
	if !complete {
		c.t.Errorf("%s\nneeds a field that an earlier response lacks", e.Request)
		return
	}
	testkit.Succeeds(c.t, e.Request, func() error {
		response := c.perform(r)
		lost := c.lostFacts(e.Facts, r, response)
		if len(lost) == 0 && r.succeeded(response) {
			return nil
		}
		err := fmt.Errorf("the response has lost:\n  %s\nin %.1500s", strings.Join(lost, "\n  "), response)
		tookEffect := !r.reads() && r.succeeded(response) && !strings.HasPrefix(response, "429")
		if tookEffect {
			c.t.Errorf("%s: %v", e.Request, err)
			return nil
		}
		time.Sleep(pollInterval)
		return err
	})
}

// lostFacts returns the facts that a response lacks. It follows the pages of a list, because the hub's own instances, whose number
// depends on timing, can push an item off the first page.
func (c *client) lostFacts(facts []string, r request, response string) []string {
	for {
		facts = without(facts, factsOf(response, c.detail))
		next := nextPage.FindStringSubmatch(response)
		isPlainList := r.method == "GET" && strings.HasPrefix(r.path, "/api/v1/") && !strings.Contains(r.path, "?")
		if len(facts) == 0 || next == nil || !isPlainList {
			return facts
		}
		response = c.send(r.method, r.path+"?after="+url.QueryEscape(next[1]), "", r.headers...)
	}
}

var nextPage = regexp.MustCompile(`"next":"([^"]+)"`)

func readResponses(t *testing.T, recording string) (exchanges []exchange) {
	file, err := os.Open(recording)
	must(t, err)
	defer file.Close()
	text, err := gzip.NewReader(file)
	must(t, err)
	must(t, json.NewDecoder(text).Decode(&exchanges))
	return exchanges
}

// formatOf returns the data format of a binary's new clusters.
func formatOf(t *testing.T, binary string) int {
	probe := &hub{t: t, binary: binary, dir: t.TempDir()}
	probe.start("--data", "data")
	defer probe.kill()
	return probe.format()
}

// writeResponses records a release twice, and keeps the facts that do not depend on chance.
func writeResponses(t *testing.T, s script, binary string) {
	format := formatOf(t, binary)
	var runs [2][]exchange
	t.Run("record", func(t *testing.T) {
		for i := range runs {
			t.Run("", func(t *testing.T) {
				t.Parallel()
				runs[i] = s.record(s.start(t, binary, format))
			})
		}
	})
	if len(runs[0]) == 0 || !slices.EqualFunc(runs[0], runs[1], func(a, b exchange) bool { return a.Request == b.Request }) {
		t.Fatal("different requests worked in the two runs: record again on an idle machine")
	}
	for i, e := range runs[0] {
		runs[0][i].Facts = without(e.Facts, without(e.Facts, runs[1][i].Facts))
	}
	file, err := os.Create(fmt.Sprintf(s.recording, format))
	must(t, err)
	packed := gzip.NewWriter(file)
	must(t, json.NewEncoder(packed).Encode(runs[0]))
	must(t, packed.Close())
	must(t, file.Close())
}

// recordScript leaves out the requests that do not work in the release.
func (c *client) recordScript(file string) (exchanges []exchange) {
	var written time.Time
	for _, line := range linesOf(c.t, file) {
		r, complete := c.parse(line)
		if !complete {
			c.t.Logf("not recorded: %.80s: it depends on what this release lacks", line)
			continue
		}
		timeout := settleTime
		if r.until != anySuccess {
			timeout = hangTimeout
		}
		if r.reads() {
			time.Sleep(time.Until(written.Add(settleTime)))
		}
		response := c.perform(r)
		for start := time.Now(); !r.succeeded(response) && time.Since(start) < timeout; response = c.perform(r) {
			time.Sleep(pollInterval)
		}
		if !r.reads() {
			written = time.Now()
		}
		if !r.succeeded(response) {
			c.t.Logf("not recorded: %.80s: %.200s", line, response)
			continue
		}
		exchanges = append(exchanges, exchange{line, factsOf(response, c.detail)})
	}
	return exchanges
}

// recordRoutes sends each released route a request with no body and an unknown id. That records the form of every list, and the
// rejection of every other route.
func (c *client) recordRoutes() (exchanges []exchange) {
	time.Sleep(settleTime)
	for _, route := range linesOf(c.t, "../compat/routes.txt") {
		words := strings.Fields(route)
		line := words[1] + " " + strings.ReplaceAll(words[2], "{}", "77") + " | ~^"
		r, _ := c.parse(line)
		response := c.perform(r)
		unknown := c.send(r.method, r.path+"/no/such/route", "", r.headers...)
		unserved := strings.HasPrefix(response, "404") && response == strings.ReplaceAll(unknown, "/no/such/route", "")
		if unserved || strings.HasPrefix(response, "405") || strings.HasPrefix(response, "501") {
			continue
		}
		if strings.Contains(r.path, "openapi") { // A description may be rewritten.
			response = response[:3]
		}
		d := withValues
		if response[0] == '2' {
			d = onlyTypes
		}
		exchanges = append(exchanges, exchange{line, factsOf(response, d)})
	}
	return exchanges
}

// linesOf returns the lines of a file that are neither empty nor comments.
func linesOf(t *testing.T, file string) []string {
	text, err := os.ReadFile(file)
	must(t, err)
	return slices.DeleteFunc(strings.Split(string(text), "\n"), func(line string) bool { return line == "" || line[0] == '#' })
}
