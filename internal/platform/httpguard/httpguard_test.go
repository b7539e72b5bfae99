package httpguard

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

var accept = http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})

func send(h http.Handler, r *http.Request) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}

func TestBrowsers(t *testing.T) {
	strict := Hosts{Names: []string{"Pay.example:8080"}, Strict: true}
	for _, c := range []struct {
		hosts           Hosts
		request, header string
		want            int
	}{
		{strict, "POST http://127.0.0.1:8080", "", 200},
		{strict, "POST http://[::1]", "", 200},
		{strict, "POST http://localhost:8080", "Origin: http://localhost:8080", 200},
		{strict, "POST http://host.docker.internal", "", 200},
		{strict, "POST http://pay.example.", "", 200},
		{strict, "GET http://other.example", "", 403},
		{strict, "GET https://other.example", "", 403},
		{strict, "GET http://localhost.other.example", "", 403},
		{strict, "GET http://127.0.0.1.other.example", "", 403},
		{strict, "POST http://localhost:8080", "Origin: http://localhost:3000", 403},
		{strict, "POST http://localhost", "Origin: null", 403},
		{strict, "DELETE http://localhost", "Sec-Fetch-Site: cross-site", 403},
		{strict, "GET http://localhost", "Sec-Fetch-Site: cross-site", 200},
		{Hosts{}, "POST http://proxy.example", "User-Agent: Mozilla/5.0 (compatible; webhook)", 200},
		{Hosts{}, "GET http://proxy.example", "User-Agent: curl/8", 200},
		{Hosts{}, "POST http://other.example", "Origin: http://other.example", 403},
		{Hosts{}, "GET http://other.example", "User-Agent: Mozilla/5.0", 403},
		{Hosts{}, "POST https://pay.example", "Origin: https://pay.example", 200},
	} {
		method, url, _ := strings.Cut(c.request, " ")
		r := httptest.NewRequest(method, url, nil)
		if name, value, ok := strings.Cut(c.header, ": "); ok {
			r.Header.Set(name, value)
		}
		if got := send(Browsers(c.hosts, accept), r).Code; got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

func TestEachCallerHasItsOwnRate(t *testing.T) {
	now, port := time.Unix(0, 0), 1000
	h := RateLimit(2, func() time.Time { return now }, accept)
	expect := func(address, name string, want ...int) {
		t.Helper()
		for i, status := range want {
			r := httptest.NewRequest("GET", "/", nil)
			port++
			r.RemoteAddr = fmt.Sprint(address, ":", port)
			if name != "" {
				r = r.WithContext(WithCaller(r.Context(), name))
			}
			if w := send(h, r); w.Code != status || (w.Header().Get("Retry-After") == "1") != (status == 429) {
				t.Errorf("request %d of %s %s: got %d %v, want %d", i+1, address, name, w.Code, w.Header(), status)
			}
		}
	}
	expect("192.0.2.1", "", 200, 200, 429)
	expect("192.0.2.2", "", 200)
	expect("192.0.2.1", "green", 200, 200)
	expect("192.0.2.3", "green", 429)
	now = now.Add(500 * time.Millisecond)
	expect("192.0.2.1", "", 200, 429)
}

func TestIdleCallersAreForgotten(t *testing.T) {
	b, start := NewBuckets(1), time.Unix(0, 0)
	b.Allow("idle", start)
	b.Allow("busy", start.Add(time.Minute-time.Millisecond))
	if b.Allow("busy", start.Add(time.Minute)) || len(b.byCaller) != 1 {
		t.Errorf("buckets after the sweep: %v", b.byCaller)
	}
}
