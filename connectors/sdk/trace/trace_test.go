package trace_test

import (
	"net/http"
	"testing"

	"github.com/payhub/payhub/connectors/sdk/trace"
)

const parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"

func TestParse(t *testing.T) {
	for text, ok := range map[string]bool{
		parent:        true,
		parent + "-x": false,
		"01-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01-later": true,
		"ff-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01":       false,
		"00-00000000000000000000000000000000-b7ad6b7169203331-01":       false,
		"00-0af7651916cd43dd8448eb211c80319c-0000000000000000-01":       false,
		"00-0AF7651916CD43DD8448EB211C80319C-b7ad6b7169203331-01":       false,
		"00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331":          false,
		"": false,
	} {
		c, got := trace.Parse(text, "s=1")
		if got != ok || ok && (c.TraceID != "0af7651916cd43dd8448eb211c80319c" || !c.Sampled || c.State != "s=1") {
			t.Errorf("%q: %+v %v, want %v", text, c, got, ok)
		}
	}
	if c, _ := trace.Parse(parent, ""); c.String() != parent {
		t.Errorf("%s, want %s", c, parent)
	}
	if c, ok := trace.Parse(parent, "a=1\nb"); !ok || c.State != "" {
		t.Errorf("%+v, want the trace without the invalid state, which no HTTP request could carry", c)
	}
	if again := trace.Derived("x"); again != trace.Derived("x") || again == trace.Derived("y") {
		t.Error("derived traces are not those of their name")
	}
}

type recorder struct{ got http.Header }

func (r *recorder) RoundTrip(request *http.Request) (*http.Response, error) {
	r.got = request.Header
	return &http.Response{StatusCode: 200, Body: http.NoBody}, nil
}

func TestTransportSendsAChild(t *testing.T) {
	c, _ := trace.Parse(parent, "vendor=1")
	for _, test := range []struct {
		ctx      trace.Context
		own      string
		wantSame bool
		want     bool
	}{{c, "", false, true}, {trace.Context{}, "", false, false}, {c, "mine", true, true}} {
		var r recorder
		request, _ := http.NewRequestWithContext(trace.With(t.Context(), test.ctx), http.MethodGet, "http://x", nil)
		if test.own != "" {
			request.Header.Set(trace.Parent, test.own)
		}
		if _, err := trace.Transport(&r).RoundTrip(request); err != nil {
			t.Fatal(err)
		}
		sent := r.got.Get(trace.Parent)
		child, ok := trace.Parse(sent, "")
		switch {
		case test.wantSame && sent != test.own, !test.want && sent != "":
			t.Errorf("%+v: sent %q", test, sent)
		case test.want && !test.wantSame && (!ok || child.TraceID != c.TraceID || child.SpanID == c.SpanID || r.got.Get(trace.State) != "vendor=1"):
			t.Errorf("%+v: sent %q", test, sent)
		case test.own == "" && request.Header.Get(trace.Parent) != "":
			t.Error("the request was changed")
		}
	}
}

// What Parse takes it writes again, except for what later versions add.
func FuzzParse(f *testing.F) {
	f.Add(parent)
	f.Add("01-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01-later")
	f.Fuzz(func(t *testing.T, text string) {
		c, ok := trace.Parse(text, "")
		if !ok {
			return
		}
		if again, ok := trace.Parse(c.String(), ""); !ok || again != c {
			t.Errorf("%q became %+v, then %+v", text, c, again)
		}
	})
}
