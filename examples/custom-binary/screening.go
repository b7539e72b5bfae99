package main

import (
	"context"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
)

type screeningSettings struct {
	Blocked []string `koanf:"blocked"`
}

type party struct {
	Name string `json:"name"`
}

type verdict struct {
	Cleared bool `json:"cleared"`
}

// screening serves the job type screening.check.
func screening(s screeningSettings) ([]sdk.Handler, error) {
	check := func(_ context.Context, job sdk.Job[party]) sdk.Outcome[verdict] {
		return sdk.Done(verdict{Cleared: !slices.Contains(s.Blocked, job.Variables.Name)})
	}
	return []sdk.Handler{sdk.Handle("screening.check", check)}, nil
}
