// Package mobile sends payments to mobile money providers exactly once and finds out what became of them.
//
// [Transfer] (GSMA) and [Collection] (M-PESA) are the mechanism, which the workers of Payment Hub EE's flows use too. [Rails] serves the
// jobs and callbacks of the retired mobile-* flows. All state is in the engine, so any node may handle any job or callback.
package mobile
