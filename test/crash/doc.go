// Package crash proves that payhub keeps its word over kill -9.
//
// Its tests run the real program on a folder of its own, have several clients make payments over HTTP, kill it with SIGKILL at
// random moments and at chosen ones, start it again on the same folder and go on. The load, its history and the checker are those
// of the chaos tests (internal/sim/chaos).
//
// Environment: CRASH_KILLS is the number of kills (12), CRASH_SEED repeats the choices of a run (it is printed), CRASH_KEEP
// names a folder that keeps the data, the history and the program's logs. PAYHUB_BIN names a built payhub.
package crash
