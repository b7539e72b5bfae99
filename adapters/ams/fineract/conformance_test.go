package fineract_test

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/payhub/payhub/adapters/ams/amstest"
	"github.com/payhub/payhub/internal/testkit/fineracttest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestFineractBehindTheAdapterKeepsTheContract(t *testing.T) { amstest.Run(t, fineracttest.New) }
