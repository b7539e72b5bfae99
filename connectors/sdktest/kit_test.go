//go:build integration || slow

package sdktest_test

import (
	"testing"

	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/internal/testkit"
)

func TestMain(m *testing.M) { testkit.Main(m) }

func TestASoundConnectorPasses(t *testing.T) { sdktest.Kit(t, (&bank{}).subject()) }
