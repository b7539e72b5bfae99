package amskit

import "embed"

// BankSources has package bank, which is both the reference server of the tests and the core of a new adapter in Go.
//
//go:embed bank/core.go bank/remote.go bank/server.go
var BankSources embed.FS
