package examine

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/payhub/payhub/hub/internal/operators/doctor"
)

func TestACheckThatHangsLeavesTheOthersTheirTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		defer cancel()
		want := []doctor.Finding{{Check: "hanging"}}
		hanging := func(ctx context.Context) []doctor.Finding {
			<-ctx.Done()
			return want
		}
		healthy := func(ctx context.Context) []doctor.Finding {
			if ctx.Err() != nil {
				return []doctor.Finding{{Check: "healthy"}}
			}
			return nil
		}
		if got := startChecks(ctx, hanging, healthy)(); !slices.Equal(got, want) {
			t.Errorf("the findings are %+v", got)
		}
	})
}
