package cli

import (
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/blnk"
	"github.com/payhub/payhub/adapters/ams/guard"
)

func TestSimBlnk(t *testing.T) {
	at := func(url string) ams.System {
		system, err := blnk.New(blnk.Options{URL: url, Notes: guard.NewMemory()})
		if err != nil {
			t.Fatal(err)
		}
		return system
	}
	url := startSimulator(t, "blnk")
	holdsOnce(t, url, "unanswered", "blnk/record", at(url))
	looksUpAgain(t, "blnk", at)
}
