//go:build slow

package years

import (
	"os"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestTheDoctorFindsALostVolumeOfTheAuditStream(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSite(t, "")
		s.open()
		time.Sleep(65 * time.Second)
		s.run(admin, "doctor --accept replication")
		s.stop()
		must(t, os.RemoveAll(s.path("streams")))
		s.start()
		s.pay()
		s.until("No node has the records 1 to", admin, "doctor --accept replication,stream-files")
	})
}
