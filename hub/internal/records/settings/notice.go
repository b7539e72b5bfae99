package settings

import (
	"context"
	"strconv"
	"sync"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/records/register"
)

// A hub that runs on its files must not depend on the one partition that has the history. So the first version is announced in several
// registers before it is appended. Any one of them that is still missing proves that there is no version.

// notices is the number of those registers. Their keys are consecutive, which puts them on different partitions.
const notices = 8

func (l Log) notice(number int) register.Register {
	return register.Register{Engine: l.Engine, Key: sdk.OnceKey{Tenant: "operations", API: "first-apply", Key: strconv.Itoa(number)}}
}

func (l Log) announce(ctx context.Context) error {
	for number := range notices {
		if err := l.notice(number).Append(ctx, register.Pin()); err != nil {
			return err
		}
	}
	return nil
}

// NoneApplied reports whether some partition confirms that no version has been applied. Earlier releases announced nothing, so it holds
// only for a caller that has found the history empty before.
func (l Log) NoneApplied(ctx context.Context) bool {
	var reading sync.WaitGroup
	defer reading.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	missing := make(chan bool, notices)
	for number := range notices {
		reading.Go(func() {
			entries, err := l.notice(number).Read(ctx)
			missing <- err == nil && len(entries) == 0
		})
	}
	for range notices {
		if <-missing {
			return true
		}
	}
	return false
}
