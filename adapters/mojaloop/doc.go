// Package mojaloop makes a tenant a DFSP of a Mojaloop scheme. A [Participant] is the tenant's part in it: it sends requests and
// answers to the scheme's hub (the job handlers, one file per job type) and takes what the hub sends (its HTTP handler, one file per
// resource). Its [Rail] sends and receives the payments. The files without_legs*.go serve flows that move money themselves,
// and retired_*.go the jobs that only stored payments and copies of the retired flows still have.
//
// Nothing about a payment lives here. A request of the scheme starts an instance once, with the scheme's id as its key, before it is
// answered 202; a callback is in the inbox before it is answered 200; what was answered before is read from the instance and said
// again. Formats, ILP and signatures are in the packages below this one.
//
// This package is not part of the supported API, and may change in any release.
package mojaloop
