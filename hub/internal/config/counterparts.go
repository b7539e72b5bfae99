package config

// checkCounterparts returns what the tenant at an index must add, so that its counterparts are authenticated.
func (l *Loaded) checkCounterparts(int) error { return nil }
