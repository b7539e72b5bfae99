package oauth

import (
	"context"
	"errors"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/oauth2"
)

func TestATokenIsSharedUntilItExpiresOrIsRejected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		issued := 0
		source := NewSource(func(context.Context) (*oauth2.Token, time.Duration, error) {
			time.Sleep(time.Second)
			issued++
			return &oauth2.Token{AccessToken: strconv.Itoa(issued)}, time.Hour, nil
		}, time.Now)
		expect := func(when, want string) {
			var callers sync.WaitGroup
			for range 100 {
				callers.Go(func() {
					if token, err := source.Token(t.Context()); err != nil || token.AccessToken != want {
						t.Errorf("%s: %v, %v; want the token %s", when, token, err, want)
					}
				})
			}
			callers.Wait()
		}
		expect("at first", "1")
		source.Invalidate("1")
		expect("after a rejection", "2")
		source.Invalidate("1")
		time.Sleep(58 * time.Minute)
		expect("after a late rejection of the old token", "2")
		time.Sleep(90 * time.Second)
		expect("shortly before the expiry", "3")
	})
}

func TestNoCallerWaitsLongerThanItsDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := NewSource(func(ctx context.Context) (*oauth2.Token, time.Duration, error) {
			<-ctx.Done()
			return nil, 0, ctx.Err()
		}, time.Now)
		var callers sync.WaitGroup
		for _, deadline := range []time.Duration{time.Hour, time.Hour, time.Second} {
			callers.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), deadline)
				defer cancel()
				began := time.Now()
				_, err := source.Token(ctx)
				if took := time.Since(began); !errors.Is(err, context.DeadlineExceeded) || took != min(deadline, timeout) {
					t.Errorf("with a deadline of %s: %v after %s", deadline, err, took)
				}
			})
			synctest.Wait()
		}
		callers.Wait()
	})
}
