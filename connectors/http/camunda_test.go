package http_test

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"mime"
	nethttp "net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/charmap"

	"github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/connectors/sdktest"
)

// recording is a line of testdata/camunda-8.8.7.jsonl: a task, the mock's response, and what Camunda's connector runtime 8.8.7 made of
// them. Its job handler and REST connector ran with 3 retries and the secret TOKEN. A character of a body stands for one byte.
type recording struct {
	Name     string
	Input    json.RawMessage
	Task     map[string]string
	Response struct {
		Status  int // 0 closes the connection
		Headers [][2]string
		Body    string
	}
	Requests []recordedRequest
	Outcome  struct {
		Command, ErrorCode string
		Retries            int
		Variables          json.RawMessage
	}
}

type recordedRequest struct {
	Line    string
	Headers map[string]string
	Body    string
}

// differences has a part of payhub's result for each task whose result is not Camunda's. The package's comment lists them.
var differences = map[string]string{
	// Camunda's runtime rejects these.
	"no method": "GET /a", "head": "HEAD /a", "percent sign in the query": "GET /a", "skipEncoding with a blank": "q=x y",
	"unknown method": "error InvalidInput", "no url": "error InvalidInput",
	// payhub does not implement these, or does not send a request that is changed or incomplete.
	"long timeout": "error InvalidInput", "storeResponse": "incident", "document in the body": "incident",
	"intrinsic function in the body": "incident", "form with a list": "incident", "form with a context": "incident",
	"multipart with a context": "incident", "line break in a header": "incident",
	"null query parameter": "GET /a [b=]", "null header": "GET /a [] []", "OAuth without an audience": "] client_id=me&",
	// payhub keeps what Camunda's runtime loses.
	"exact numbers in the body": "12345678901234567890.12", "exact numbers in the response": "12345678901234567890.12",
	"ISO-8859-1 with a charset": "Thiès", "byte order mark": `{"body":{"a":1}}`, "two JSON values": `\n{\"a\":2}`,
	// Outcomes.
	"status 302": "error 302", "status 304": "error 304", "status 404": "error 404", "status 429": "waiting with 3",
	"errorExpression on a 500 to a POST": "waiting with 2", "error.message": "the service responded 404",
	"bpmnError with only a code": "error E", "jobError": "; GET /a",
	"errorExpression reads the response beside a mapping": "error LISTED",
}

func TestTasksDoWhatCamundasRuntimeDid(t *testing.T) {
	lines, err := os.ReadFile("testdata/camunda-8.8.7.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	for line := range bytes.Lines(lines) {
		var r recording
		if err := json.Unmarshal(line, &r); err != nil {
			t.Fatal(err)
		}
		t.Run(r.Name, func(t *testing.T) {
			t.Parallel()
			got, want := r.replay(t), r.camundas()
			if part, differs := differences[r.Name]; differs && (got == want || !strings.Contains(got, part)) {
				t.Errorf("got %s\nwant a difference with %s from %s", got, part, want)
			} else if !differs && got != want {
				t.Errorf("\n got %s\nwant %s", got, want)
			}
		})
	}
}

func (r recording) camundas() string {
	end := sdktest.End{Code: r.Outcome.ErrorCode, Variables: string(r.Outcome.Variables), Retries: int32(r.Outcome.Retries)}
	end.State = map[string]string{"Complete": "completed", "ThrowError": "error", "Fail": "waiting"}[r.Outcome.Command]
	if end.State == "waiting" && end.Retries == 0 {
		end.State = "incident"
	}
	// Camunda's HTTP client repeats some requests by itself.
	return summary(slices.CompactFunc(r.Requests, func(a, b recordedRequest) bool { return a.Line == b.Line }), end)
}

func (r recording) replay(t *testing.T) string {
	s := newService(t)
	var requests []recordedRequest
	s.answer = func(w nethttp.ResponseWriter, got *nethttp.Request) bool {
		request := recordedRequest{Line: got.Method + " " + got.RequestURI, Headers: map[string]string{}, Body: s.bodies[len(s.bodies)-1]}
		request.Body, _ = charmap.ISO8859_1.NewDecoder().String(request.Body)
		for name := range got.Header {
			request.Headers[name] = got.Header.Get(name)
		}
		request.Headers["Host"] = strings.Replace(got.Host, s.Listener.Addr().String(), "$HOST", 1)
		requests = append(requests, request)
		if got.URL.Path == "/token" {
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprint(w, `{"access_token":"t1","token_type":"Bearer"}`)
			return true
		}
		if conn, buffer, err := w.(nethttp.Hijacker).Hijack(); err == nil {
			r.respond(buffer.Writer)
			conn.Close()
		}
		return true
	}
	headers, _ := json.Marshal(r.Task)
	end := call(t, http.Options{}, strings.ReplaceAll(string(r.Input), "$MOCK", s.URL), string(headers))
	s.mu.Lock()
	defer s.mu.Unlock()
	return summary(requests, end)
}

func (r recording) respond(w *bufio.Writer) {
	if r.Response.Status == 0 {
		return
	}
	body, _ := charmap.ISO8859_1.NewEncoder().String(r.Response.Body)
	if before, after, isPadded := strings.Cut(body, "$PAD"); isPadded {
		body = before + strings.Repeat("x", 2<<20) + after
	}
	fmt.Fprintf(w, "HTTP/1.1 %d Reason\r\n", r.Response.Status)
	for _, h := range r.Response.Headers {
		fmt.Fprintf(w, "%s: %s\r\n", h[0], h[1])
	}
	fmt.Fprintf(w, "Content-Length: %d\r\n\r\n%s", len(body), body)
	w.Flush()
}

// summary is what the service and the process can tell of a task.
func summary(requests []recordedRequest, end sdktest.End) string {
	var lines []string
	for _, r := range requests {
		lines = append(lines, r.String())
	}
	outcome := end.State
	switch end.State {
	case "completed", "error":
		outcome += " " + end.Code + " " + strings.ReplaceAll(sortedJSON(end.Variables), `"document":null,`, "") // null either way
		outcome = strings.TrimSuffix(outcome, "{}")
	case "waiting":
		outcome += fmt.Sprintf(" with %d retries", end.Retries)
	}
	return strings.Join(append(lines, outcome), "; ")
}

// String leaves out the order of fields, the spelling of escapes, and the headers of the transport.
func (r recordedRequest) String() string {
	target, query, _ := strings.Cut(r.Line, "?")
	segments, parameters := strings.Split(target, "/"), strings.FieldsFunc(query, func(c rune) bool { return c == '&' })
	for i := range segments {
		segments[i], _ = url.PathUnescape(strings.ReplaceAll(segments[i], "%2F", "%252F"))
	}
	for i, pair := range parameters {
		name, value, _ := strings.Cut(pair, "=")
		value, _ = url.QueryUnescape(value)
		parameters[i] = name + "=" + value
	}
	var headers []string
	body := sortedJSON(r.Body)
	for name, value := range r.Headers {
		switch name = nethttp.CanonicalHeaderKey(name); {
		case slices.Contains([]string{"Accept-Encoding", "Connection", "Content-Length", "Transfer-Encoding"}, name),
			name == "Idempotency-Key", name == "Traceparent", // payhub adds these
			value == "$HOST", strings.HasPrefix(value, "Apache-"), strings.HasPrefix(value, "Go-"),
			name == "Content-Type" && strings.HasPrefix(value, "text/plain") && r.Body == "":
			continue
		case name == "Content-Type" && strings.HasPrefix(value, "multipart/"):
			_, typed, _ := mime.ParseMediaType(value)
			value, body = "multipart/form-data", sortedParts(r.Body, "--"+typed["boundary"])
		case name == "Content-Type" && strings.Contains(value, "urlencoded"):
			body = sortedParts(r.Body, "&")
		}
		headers = append(headers, name+": "+value)
	}
	slices.Sort(parameters)
	slices.Sort(headers)
	return fmt.Sprintf("%s %v %v %s", strings.Join(segments, "/"), parameters, headers, body)
}

func sortedParts(text, separator string) string {
	return strings.Join(slices.Sorted(strings.SplitSeq(text, separator)), "&")
}

func sortedJSON(text string) string {
	var value any
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	if decoder.Decode(&value) != nil {
		return text
	}
	sorted, _ := json.Marshal(value)
	return string(sorted)
}

func TestHeadersKeepTheirNamesOverTLS(t *testing.T) {
	s := httptest.NewTLSServer(nethttp.HandlerFunc(func(w nethttp.ResponseWriter, _ *nethttp.Request) { w.Header()["ETag"] = []string{"1"} }))
	defer s.Close()
	roots := x509.NewCertPool()
	roots.AddCert(s.Certificate())
	o := http.Options{TLS: map[string]*tls.Config{"127.0.0.1": {RootCAs: roots}}}
	if end := call(t, o, `{"url":"`+s.URL+`"}`, `{"resultExpression":"={tag: headers.ETag}"}`); end.Variables != `{"tag":"1"}` {
		t.Errorf("%+v", end)
	}
	end := call(t, http.Options{}, `{"url":"`+s.URL+`"}`)
	if end.State != "waiting" || !strings.Contains(end.Message, "certificate") {
		t.Errorf("a certificate of an unknown authority: %+v", end)
	}
}

func TestAFormIsSentAndLatin1IsRead(t *testing.T) {
	s := newService(t)
	s.answer = func(w nethttp.ResponseWriter, _ *nethttp.Request) bool {
		w.Header().Set("Content-Type", "application/json")
		w.Header()["Set-Cookie"] = []string{"a=1", "b=2"}
		fmt.Fprint(w, "{\"town\": \"Thi\xe8s\"}")
		return true
	}
	end := call(t, http.Options{}, `{"method":"PUT","url":"`+s.URL+`/a?q=x y",`+
		`"headers":{"Content-Type":"application/x-www-form-urlencoded"},"body":{"word":"{{secrets.TOKEN}}"}}`, asResult)
	out := resultOf(t, end)
	if cookies := fmt.Sprint(out.Headers["Set-Cookie"]); cookies != "[a=1 b=2]" {
		t.Errorf("the cookies are %s", cookies)
	}
	if string(out.Body) != "{\"town\":\"Thi\uFFFDs\"}" || s.seen[0] != "PUT /a?q=x%20y" || s.bodies[0] != "word=s3cret-canary" {
		t.Errorf("the task has %s, and the service got %q %q", out.Body, s.seen, s.bodies)
	}
}
