package blnk_test

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/payhub/payhub/adapters/ams/amstest"
	"github.com/payhub/payhub/internal/testkit/blnktest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestBlnkBehindTheAdapterKeepsTheContract(t *testing.T) { amstest.Run(t, blnktest.New) }
