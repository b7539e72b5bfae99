package elasticsearch_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
)

// double is a server in this process that keeps documents and fails when it is told to. It answers as the real one;
// TestTheDoubleAnswersLikeTheRealServer compares them.
type double struct {
	lock sync.Mutex
	docs map[string]string // by index and id
	puts map[string]string // templates and policies, by path
	// answer gives the status and the type of the error for a document; nil takes all.
	answer func(index, id string) (int, string)
	// whole gives the status for a whole request; nil is 200.
	whole func(r *http.Request, body string) int
	// distribution is "opensearch", or "" for Elasticsearch.
	distribution string
}

func startDouble(t *testing.T) (*double, *httptest.Server) {
	d := &double{docs: map[string]string{}, puts: map[string]string{}}
	return d, testkit.StoppableServer(t, d)
}

func (d *double) count() int {
	d.lock.Lock()
	defer d.lock.Unlock()
	return len(d.docs)
}

func (d *double) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	d.lock.Lock()
	defer d.lock.Unlock()
	text, _ := io.ReadAll(r.Body)
	if d.whole != nil {
		if status := d.whole(r, string(text)); status != http.StatusOK {
			w.WriteHeader(status)
			return
		}
	}
	switch {
	case r.URL.Path == "/":
		fmt.Fprintf(w, `{"version":{"number":"8.15.0","distribution":%q}}`, d.distribution)
	case r.URL.Path == "/_bulk":
		d.bulk(w, string(text))
	case r.Method == http.MethodPut:
		d.puts[r.URL.RequestURI()] = string(text)
		fmt.Fprint(w, `{"acknowledged":true}`)
	default:
		w.WriteHeader(http.StatusNotFound)
	}
}

func (d *double) bulk(w io.Writer, body string) {
	lines := bufio.NewScanner(strings.NewReader(body))
	lines.Buffer(nil, 64<<20)
	answer := map[string]any{"took": 1, "errors": false}
	var outcomes []any
	for lines.Scan() {
		var action struct {
			Index struct {
				Index string `json:"_index"`
				ID    string `json:"_id"`
			} `json:"index"`
		}
		if err := json.Unmarshal(lines.Bytes(), &action); err != nil || !lines.Scan() {
			panic("no bulk request: " + body)
		}
		status, kind := http.StatusCreated, ""
		if d.answer != nil {
			status, kind = d.answer(action.Index.Index, action.Index.ID)
		}
		outcome := map[string]any{"_index": action.Index.Index, "_id": action.Index.ID, "status": status}
		if kind == "" {
			d.docs[action.Index.Index+"/"+action.Index.ID] = lines.Text()
		} else {
			answer["errors"] = true
			outcome["error"] = map[string]any{"type": kind, "reason": "as the test says"}
		}
		outcomes = append(outcomes, map[string]any{"index": outcome})
	}
	answer["items"] = outcomes
	_ = json.NewEncoder(w).Encode(answer)
}
