package camunda

import (
	"testing"

	"github.com/payhub/payhub/internal/testkit"
)

func TestMain(m *testing.M) {
	testkit.SlowPackage()
	m.Run()
}
