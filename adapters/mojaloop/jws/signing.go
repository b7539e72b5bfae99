package jws

import (
	"crypto"
	"time"
)

// Signing says how a participant signs at one moment. Outside a change of its key, only Key is set.
//
// Mojaloop's reference software verifies with one key for each sender, and polls for a new one. During a change, a sender therefore
// cannot know which of its two keys a peer accepts.
type Signing struct {
	// Key is nil, with a Wait, while the current key is not known. Nothing that needs a signature can be sent then.
	Key crypto.Signer
	// Other is a second key that peers may hold instead of Key.
	Other crypto.Signer
	// Wait is how long requests are held back.
	Wait time.Duration
	// Draining is true at the start of a Wait, while transfers that have a quote are still sent.
	Draining bool
	// Recent is true while a slow peer may still reject Key, so that a resend can succeed.
	Recent bool
}
