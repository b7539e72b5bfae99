package inbox

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// fakeEngine knows keys, and remembers what was started.
type fakeEngine struct {
	Engine
	known   map[sdk.OnceKey]sdk.InstanceView
	started []sdk.Once
	repeats []any
	body    map[sdk.OnceKey]string
}

func newFakeEngine() *fakeEngine {
	return &fakeEngine{known: map[sdk.OnceKey]sdk.InstanceView{}, body: map[sdk.OnceKey]string{}}
}

func (f *fakeEngine) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	v, ok := f.known[key]
	if !ok {
		return v, sdk.ErrNotFound
	}
	return v, nil
}

func (f *fakeEngine) Create(_ context.Context, _ string, variables any) (sdk.Instance, error) {
	f.repeats = append(f.repeats, variables)
	return sdk.Instance{Key: 99}, nil
}

func (f *fakeEngine) CreateOnce(_ context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	if first, ok := f.known[once.OnceKey]; ok {
		if f.body[once.OnceKey] != string(once.BodyHash) {
			return sdk.Instance{}, false, sdk.ErrKeyReused
		}
		return first.Instance, false, nil
	}
	i := sdk.Instance{Key: int64(len(f.started) + 1)}
	f.started = append(f.started, once)
	stored := once.Variables.(start)
	stored.Inbound.Steps = []contract.InboxEvent{{What: "published"}} // Its first job ends at once.
	variables, err := json.Marshal(stored)
	f.known[once.OnceKey], f.body[once.OnceKey] = sdk.InstanceView{Instance: i, Variables: variables}, string(once.BodyHash)
	return i, true, err
}

func (*fakeEngine) Correlate(context.Context, sdk.Message, sdk.Receipt) (sdk.PublishOutcome, error) {
	return sdk.PublishOutcome{Outcome: sdk.NotCorrelated}, nil
}

func (*fakeEngine) LookupFirstMessage(context.Context, string, string) (sdk.InstanceView, error) {
	return sdk.InstanceView{}, sdk.ErrNotFound
}

func (*fakeEngine) Withdraw(context.Context, sdk.Message) (sdk.PublishOutcome, error) {
	return sdk.PublishOutcome{Outcome: sdk.NotCorrelated}, nil
}

func (f *fakeEngine) PublishRemembered(context.Context, sdk.Message, time.Duration) (sdk.PublishOutcome, error) {
	return sdk.PublishOutcome{Outcome: sdk.NotCorrelated}, nil
}

func keyFor(seed byte) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize))
}

func publicOf(key ed25519.PrivateKey) ed25519.PublicKey { return key.Public().(ed25519.PublicKey) }

func message() contract.Inbound {
	return contract.Inbound{
		Tenant: "greenbank", Channel: contract.ChannelMojaloop, Name: "answer", Key: "t-1", ID: "PUT t-1", Variables: json.RawMessage(`{"a":1}`),
		Aliases: []contract.Alias{{API: "transfer", Key: "t-1"}},
	}
}

// hubs are a sender and a receiver that know each other; the receiver's engine knows the message's payment.
func hubs(t *testing.T) (sender *Inbox, receiver *Inbox, engine *fakeEngine, now *time.Time) {
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	clock := func() time.Time { return at }
	engine = newFakeEngine()
	engine.known[sdk.OnceKey{Tenant: "greenbank", API: "transfer", Key: "t-1"}] = sdk.InstanceView{Instance: sdk.Instance{Key: 7}}
	receiver = New(engine, Peers(keyFor(2), Peer{Name: "sender", PublicKey: publicOf(keyFor(1))}), Clock(clock),
		Tenants(func(tenant string) bool { return tenant == "greenbank" }))
	mux := http.NewServeMux()
	receiver.Register(mux)
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	sender = New(newFakeEngine(), Peers(keyFor(1), Peer{Name: "receiver", URL: server.URL, PublicKey: publicOf(keyFor(2))}), Clock(clock))
	return sender, receiver, engine, &at
}

func (b *Inbox) offerTo(t *testing.T, m contract.Inbound) (peerAnswer, error) {
	t.Helper()
	w := &work{Inbox: b, m: m, s: contract.InboundStatus{Key: "k-1"}}
	return w.give(t.Context(), b.peers[0], m)
}

func TestAPeerTakesWhatIsItsOwn(t *testing.T) {
	sender, _, engine, _ := hubs(t)
	for n := range 3 { // also again, as after an answer that was lost
		if said, err := sender.offerTo(t, message()); said != answerTaken || err != nil {
			t.Fatalf("%d: %s %v", n, said, err)
		}
	}
	if len(engine.started) != 1 || engine.started[0].Key != "k-1" || len(engine.repeats) != 2 {
		t.Fatalf("started %+v, repeats %d", engine.started, len(engine.repeats))
	}
	if s := engine.started[0].Variables.(start); s.Inbound.From != "sender" || s.Message.Key != "t-1" {
		t.Errorf("%+v", s)
	}
	other := message()
	other.Aliases[0].Key = "t-2"
	w := &work{Inbox: sender, m: other, s: contract.InboundStatus{Key: "k-2"}}
	if said, err := w.give(t.Context(), sender.peers[0], other); said != answerNotMine || err != nil {
		t.Errorf("of an unknown payment: %s %v", said, err)
	}
	other = message()
	other.Tenant = "nobody"
	if said, err := sender.offerTo(t, other); said != answerNotMine || err != nil {
		t.Errorf("of a tenant that is not served: %s %v", said, err)
	}
	if len(engine.started) != 1 {
		t.Errorf("%d were started", len(engine.started))
	}
}

// Whatever is changed about a request, it is refused, and nothing is started.
func TestARequestThatIsNotAPeersIsRefused(t *testing.T) {
	for _, c := range []struct {
		what   string
		change func(r *http.Request, body *string)
		later  time.Duration
		why    string
	}{
		{"no signature", func(r *http.Request, _ *string) { r.Header.Del(headerSignature) }, 0, "no peer"},
		{"not base64", func(r *http.Request, _ *string) { r.Header.Set(headerSignature, "%") }, 0, "base64"},
		{"another body", func(_ *http.Request, body *string) { *body = strings.Replace(*body, `"a":1`, `"a":2`, 1) }, 0, "no peer"},
		{"another time", func(r *http.Request, _ *string) { r.Header.Set(headerTimestamp, "1767323046000") }, 0, "no peer"},
		{"no time", func(r *http.Request, _ *string) { r.Header.Del(headerTimestamp) }, 0, "not a time"},
		{"another sender", func(r *http.Request, _ *string) { r.Header.Set(headerKey, fingerprint(publicOf(keyFor(3)))) }, 0, "no peer"},
		{"for another hub", func(r *http.Request, _ *string) { r.Header.Set(headerTo, fingerprint(publicOf(keyFor(3)))) }, 0, "not this hub's"},
		{"replayed later", func(*http.Request, *string) {}, 6 * time.Minute, "away from this hub's clock"},
		{"from the future", func(*http.Request, *string) {}, -6 * time.Minute, "away from this hub's clock"},
	} {
		t.Run(c.what, func(t *testing.T) {
			sender, receiver, engine, now := hubs(t)
			text, err := json.Marshal(offered{Key: "k-1", Message: message()})
			if err != nil {
				t.Fatal(err)
			}
			body := string(text)
			r := httptest.NewRequest(http.MethodPost, PeerPath, nil)
			sender.sign(r, sender.peers[0], text)
			c.change(r, &body)
			signed := r.Header
			r = httptest.NewRequest(http.MethodPost, PeerPath, strings.NewReader(body))
			r.Header = signed
			*now = now.Add(c.later)
			answer := httptest.NewRecorder()
			receiver.takeFromPeer(answer, r)
			if answer.Code != http.StatusUnauthorized || !strings.Contains(answer.Body.String(), c.why) {
				t.Errorf("%d %s, want 401 with %q", answer.Code, answer.Body, c.why)
			}
			if len(engine.started) > 0 {
				t.Error("it was taken")
			}
		})
	}
}

func TestASignedRequestThatIsNoMessageIsRefused(t *testing.T) {
	for _, body := range []string{"", "{}", "[]", `{"key":"k"`, `{"key":"k-1","message":{"tenant":"greenbank","aliases":[{"api":"transfer","key":"t-1"}]}}`} {
		sender, receiver, engine, _ := hubs(t)
		r := httptest.NewRequest(http.MethodPost, PeerPath, strings.NewReader(body))
		sender.sign(r, sender.peers[0], []byte(body))
		answer := httptest.NewRecorder()
		receiver.takeFromPeer(answer, r)
		if answer.Code != http.StatusBadRequest || len(engine.started) > 0 {
			t.Errorf("%q: %d %s", body, answer.Code, answer.Body)
		}
	}
}

// A peer that says nothing intelligible has not taken anything.
func TestAPeerWithoutAnAnswerIsAskedAgain(t *testing.T) {
	for _, c := range []struct {
		what   string
		status int
		body   string
	}{
		{"an error page", 502, "<html>"},
		{"refused", 401, `{"answer":"refused","reason":"no"}`},
		{"nothing", 200, ""},
		{"an unknown word", 200, `{"answer":"perhaps"}`},
		{"taken, with an error", 500, `{"answer":"taken"}`},
		{"moved", 302, `{"answer":"taken"}`},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(c.status)
			_, _ = w.Write([]byte(c.body))
		}))
		b := New(newFakeEngine(), Peers(keyFor(1), Peer{Name: "p", URL: server.URL, PublicKey: publicOf(keyFor(2))}))
		if said, err := b.offerTo(t, message()); err == nil {
			t.Errorf("%s: %s", c.what, said)
		}
		server.Close()
	}
}

func FuzzTakeFromPeer(f *testing.F) {
	f.Add(`{"key":"k-1","message":{"tenant":"greenbank","name":"n","key":"t-1"}}`)
	f.Add(`{"key":"k-1","message":{"variables":"{"}}`)
	f.Fuzz(func(t *testing.T, body string) {
		sender, receiver, _, _ := hubs(t)
		r := httptest.NewRequest(http.MethodPost, PeerPath, strings.NewReader(body))
		sender.sign(r, sender.peers[0], []byte(body))
		receiver.takeFromPeer(httptest.NewRecorder(), r)
	})
}

// A hub cannot know whether the sender of a callback has a part in a payment of its peer. The peer does, and leaves what others say.
func TestAPeerHeedsWhoHasAPartInIt(t *testing.T) {
	sender, receiver, engine, _ := hubs(t)
	Heeds(func(_ context.Context, m contract.Inbound) (bool, error) { return m.Source == "payeebank", nil })(receiver)
	m := message()
	for source, want := range map[string]peerAnswer{"evilbank": answerNotMine, "payeebank": answerTaken} {
		m.Source = source
		if said, err := sender.offerTo(t, m); said != want || err != nil {
			t.Errorf("%s: %s %v, want %s", source, said, err, want)
		}
	}
	if len(engine.started) != 1 || engine.started[0].Variables.(start).Message.Source != "payeebank" {
		t.Errorf("started %+v", engine.started)
	}
}
