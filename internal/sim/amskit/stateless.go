package amskit

import (
	"errors"
	"fmt"
)

var errStateless = errors.New("payhub repeats no write to a stateless adapter")

// repeatChecks are the checks of the wire contract that send a reference twice.
var repeatChecks = []string{
	"a repeated reference is executed once", "concurrent copies are executed once", "a reference with another body is rejected",
	"a repeat may have another instruction or receipt", "a rejection is stored", "a retryable rejection is not stored",
}

// concurrentRules are those of package amstest that expect an outcome from each concurrent copy.
var concurrentRules = []string{
	"concurrent requests with one reference have one effect", "of a concurrent booking and release only one succeeds",
}

var guardCheck = wireCheck{
	"a hub that would repeat a write is turned away",
	"return 400 to a write without Payhub-At-Most-Once: true, so that a tenant without the setting stateless posts nothing twice",
	func(s *subject) error {
		if !s.Stateless {
			return fmt.Errorf("the adapter is not stateless: %w", errors.ErrUnsupported)
		}
		s.Stateless = false
		response := s.credit("c", "1.00")
		s.Stateless = true
		if response.succeeded() == nil {
			return fmt.Errorf("without that header, %s", response)
		}
		return s.available(500)
	},
}
