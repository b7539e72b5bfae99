// Package mock serves the jobs of Payment Hub EE's mock connector under their own names, one file per job type: its demo flows run
// without a scheme or an account system. Nothing moves; every step they write is marked as a mock's (shape.SourceMock). The
// original fails at random; here everything goes well unless Fails says otherwise.
package mock
