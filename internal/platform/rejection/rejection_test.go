package rejection

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestAFloodIsBoundedAndWaitsForNoDatabase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		recorder, saved := NewRecorder(time.Now), make(chan []Rejection)
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		save := func(_ context.Context, all []Rejection) error {
			saved <- all
			return nil
		}
		go recorder.Run(ctx, save, slog.Default())
		reject := func(w http.ResponseWriter, r *http.Request) {
			note := Note(r.Context())
			note.Caller, note.Field = r.URL.Path, "\x00\xff"+strings.Repeat("a", 999)
			if r.Method == http.MethodPost {
				w.WriteHeader(http.StatusConflict)
			}
		}
		handler := recorder.Watch(func(*http.Request) string { return "route" }, http.HandlerFunc(reject))
		send := func(method, caller string, times int) {
			for range times {
				handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(method, "/"+caller, nil))
			}
		}
		send(http.MethodGet, "accepted", 1)
		send(http.MethodPost, "first", 1)
		time.Sleep(2 * saveInterval) // The database now hangs.
		for flooder := range 20 {
			send(http.MethodPost, strconv.Itoa(flooder), 150)
		}
		send(http.MethodPost, "quiet", 1)

		first := <-saved
		if len(first) != 1 || first[0].Code != "conflict" || first[0].Field != "?\uFFFD"+strings.Repeat("a", 248) {
			t.Errorf("the first write has %+v", first)
		}
		kept, omitted := map[string]int{}, 0
		for _, r := range <-saved {
			kept[r.Caller]++
			omitted += r.Omitted
		}
		if kept["/0"] != maxPendingOfCaller || kept["/19"] != 1 || kept["/quiet"] != 1 || omitted != 20*150-maxPending-10 {
			t.Errorf("kept %v, and omitted %d", kept, omitted)
		}
	})
}
