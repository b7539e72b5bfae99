package main

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"
)

// callInALoop keeps w.inFlight calls going, and measures those that end in the window. It returns when the last call has ended.
func callInALoop(ctx context.Context, w work, call func(caller, n int) error) (result, error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	from := time.Now().Add(w.warm)
	until := from.Add(w.window)
	took := make([][]time.Duration, w.inFlight)
	var callers sync.WaitGroup
	for caller := range w.inFlight {
		callers.Go(func() {
			// Callers that start together would move in step, and load the servers in bursts.
			_ = pause(ctx, w.warm/2*time.Duration(caller)/time.Duration(w.inFlight)) // the loop checks the context
			for n := 0; ctx.Err() == nil && time.Now().Before(until); n++ {
				began := time.Now()
				if err := call(caller, n); err != nil {
					fail(err)
				} else if now := time.Now(); now.After(from) && now.Before(until) {
					took[caller] = append(took[caller], now.Sub(began))
				}
			}
		})
	}
	cpu := cpuBetween(ctx, w.servers, from, until)
	callers.Wait()
	return summarize(ctx, slices.Concat(took...), cpu, w.window)
}

// callAtARate starts w.rate calls a second, however long they take, and measures those that start in the window. A call's duration
// counts from when it was due, so a stalled generator hides no latency.
func callAtARate(ctx context.Context, w work, call func(caller, n int) error) (result, error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	began := time.Now()
	unmeasured := int(w.warm.Seconds()) * w.rate
	took := make([]time.Duration, unmeasured+int(w.window.Seconds())*w.rate)
	var callers sync.WaitGroup
	var cpu time.Duration
	callers.Go(func() { cpu = cpuBetween(ctx, w.servers, began.Add(w.warm), began.Add(w.warm+w.window)) })
	for n := range took {
		due := began.Add(time.Duration(n) * time.Second / time.Duration(w.rate))
		if pause(ctx, time.Until(due)) != nil {
			break
		}
		callers.Go(func() {
			if err := call(n, 0); err != nil {
				fail(err)
			}
			took[n] = time.Since(due)
		})
	}
	callers.Wait()
	return summarize(ctx, took[unmeasured:], cpu, w.window)
}

// cpuBetween waits for a window and returns the CPU that the servers used in it. It returns early when the context ends.
func cpuBetween(ctx context.Context, servers []*process, from, until time.Time) time.Duration {
	_ = pause(ctx, time.Until(from)) // the caller checks the context
	before := cpuOf(servers)
	_ = pause(ctx, time.Until(until))
	return cpuOf(servers) - before
}

func summarize(ctx context.Context, took []time.Duration, cpu, window time.Duration) (result, error) {
	if ctx.Err() != nil {
		return result{}, context.Cause(ctx)
	}
	if len(took) == 0 {
		return result{}, errors.New("nothing ended within the window")
	}
	return resultOf(took, cpu, window), nil
}
