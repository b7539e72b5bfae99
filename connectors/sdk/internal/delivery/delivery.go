// Package delivery counts the calls that are made for one delivery of a job, so that limits know work that has begun from new work, and
// marks the calls that wait for their turn.
package delivery

import (
	"context"
	"sync"
	"sync/atomic"
)

type key struct{}

// Begin gives the context of one delivery.
func Begin(ctx context.Context) context.Context { return context.WithValue(ctx, key{}, &sync.Map{}) }

// Calls is the delivery's counter for a target, which must be comparable. Outside of a delivery it is a new one each time.
func Calls(ctx context.Context, target any) *atomic.Int32 {
	all, within := ctx.Value(key{}).(*sync.Map)
	if !within {
		return &atomic.Int32{}
	}
	counter, _ := all.LoadOrStore(target, &atomic.Int32{})
	return counter.(*atomic.Int32)
}

type patientKey struct{}

// Patient gives a context whose calls wait for their turn.
func Patient(ctx context.Context) context.Context { return context.WithValue(ctx, patientKey{}, true) }

// IsPatient says whether a context comes from Patient.
func IsPatient(ctx context.Context) bool { return ctx.Value(patientKey{}) != nil }
