//go:build !cgo || !linux

package libcrypto

import "crypto"

// Version is "": there is no library here.
func Version() string { return "" }

// Signer gives the key itself.
func Signer(key crypto.Signer) crypto.Signer { return key }
