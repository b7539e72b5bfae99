// Package mojaloop serves the Mojaloop jobs of Payment Hub EE's flows under their own names, one file per job type, and turns what
// comes from the scheme into the messages and instances that these flows wait for (see Inbound). The scheme itself is behind
// the interface Scheme: ids are derived, never drawn, so a request that is sent again is the same request.
package mojaloop
