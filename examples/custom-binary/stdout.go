package main

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/exporter/audit"
)

// stdout is an exporter that prints each record. It is its own settings.
type stdout struct {
	Prefix string `koanf:"prefix"`
}

func stdoutSinks(s stdout) (func() audit.Sink, error) { return func() audit.Sink { return s }, nil }

// Open resumes after the last acknowledged record.
func (stdout) Open(_ context.Context, _ audit.Stream, acknowledged audit.Head) (audit.Head, error) {
	return acknowledged, nil
}

// Deliver prints the records. After an error it gets the same ones again.
func (s stdout) Deliver(_ context.Context, items []audit.Item) error {
	for _, item := range items {
		if _, err := fmt.Printf("%s %s\n", s.Prefix, item.JSON); err != nil {
			return err
		}
	}
	return nil
}

// Close has nothing to release.
func (stdout) Close() error { return nil }
