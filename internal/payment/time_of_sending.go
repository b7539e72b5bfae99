package payment

// Restart records that a restore or a dispute has started an operation's deadline again, although nothing was sent.
type Restart struct {
	// At is the new [Operation.SentAt]. SentAt is the true time of sending, or 0 if that is unknown.
	At     int64 `json:"at"`
	SentAt int64 `json:"sentAt,omitempty"`
}

// TimeOfSending is when an operation was sent, in ms since the epoch. It is 0 if it was not, or if a restore has lost that time.
// It is for display: deadlines count from [Operation.SentAt].
func TimeOfSending(o *Operation) int64 {
	switch {
	case o.State == Unsent:
		return 0
	case o.SentAt == o.Restart.At:
		return o.Restart.SentAt
	}
	return o.SentAt
}

// restartDeadline lets an operation's deadline count from now, and keeps its time of sending.
func restartDeadline(o *Operation, now int64) {
	o.Restart = Restart{At: now, SentAt: TimeOfSending(o)}
	o.Since, o.SentAt = now, now
}
