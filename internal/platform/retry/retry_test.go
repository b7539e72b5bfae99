package retry

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestWhile(t *testing.T) {
	busy, invalid := errors.New("busy"), errors.New("invalid")
	for name, c := range map[string]struct {
		backoff Backoff
		timeout time.Duration
		// The fourth call returns fourth, and all others return busy.
		fourth, want error
		seconds      []int
	}{
		"a success ends it":       {Backoff{Min: time.Second}, time.Hour, nil, nil, []int{0, 1, 3, 7}},
		"another error ends it":   {Backoff{Min: time.Second}, time.Hour, invalid, invalid, []int{0, 1, 3, 7}},
		"the pauses are capped":   {Backoff{Min: time.Second, Max: 3 * time.Second}, 10 * time.Second, busy, busy, []int{0, 1, 3, 6, 9}},
		"the first one is too":    {Backoff{Min: time.Minute, Max: time.Second}, time.Hour, nil, nil, []int{0, 1, 2, 3}},
		"a factor is heeded":      {Backoff{Min: time.Second, Factor: 3}, time.Hour, nil, nil, []int{0, 1, 4, 13}},
		"the series ends":         {Backoff{Min: time.Second, StopAt: 4 * time.Second}, time.Hour, nil, busy, []int{0, 1, 3}},
		"the context has expired": {Backoff{Min: time.Second}, 0, nil, busy, []int{0}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
				defer cancel()
				began := time.Now()
				var seconds []int
				err := While(ctx, c.backoff, func(err error) bool { return errors.Is(err, busy) }, func() error {
					seconds = append(seconds, int(time.Since(began).Seconds()))
					if len(seconds) == 4 {
						return c.fourth
					}
					return busy
				})
				if !errors.Is(err, c.want) || !slices.Equal(seconds, c.seconds) {
					t.Errorf("got %v after calls at %v, want %v after calls at %v", err, seconds, c.want, c.seconds)
				}
			})
		})
	}
}

func TestPausesDoNotOverflow(t *testing.T) {
	count := 0
	for pause := range (Backoff{Min: time.Second}).Pauses() {
		if pause < time.Second {
			t.Fatalf("pause %d is %s", count, pause)
		}
		if count++; count == 100 {
			break
		}
	}
}
