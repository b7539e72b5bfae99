package restore

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
	"github.com/payhub/payhub/internal/platform/atomicfile"
	"github.com/payhub/payhub/internal/platform/failure"
	"github.com/payhub/payhub/internal/platform/httpguard"
)

const (
	// drillMark is the file that makes a data folder a drill's.
	drillMark = "DRILL"
	// drillEnvironment is the file that points payhub's commands at a running drill.
	drillEnvironment = "drill.env"
	drillNotice      = "This is a drill. It pays nothing, and reaches no account system, rail, webhook or production store."
	drillCure        = "Stop it and delete its folder when you are done."
)

// MarkDrill creates the data folder of a drill. It must be absent or empty, but for the mark of an attempt that failed early.
func MarkDrill(folder string) error {
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return err
	}
	entries, err := os.ReadDir(folder)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() != drillMark }) {
		return fmt.Errorf("%s is not empty", folder)
	}
	return atomicfile.Write(filepath.Join(folder, drillMark), []byte(drillNotice+"\n"))
}

// checkDrill keeps a drill off a real node's data, and a real node off a drill's, whose payments the real cluster also makes.
func checkDrill(c *config.Loaded) error {
	_, err := os.Stat(filepath.Join(c.Engine.Data, drillMark))
	switch {
	case c.IsDrill && errors.Is(err, fs.ErrNotExist):
		return failure.New("start", c.Engine.Data+" is not the folder of a drill", "payhub backup replay --drill makes one")
	case c.IsDrill:
		return failure.AtStart(err)
	case err == nil:
		return failure.New("start", c.Engine.Data+" is the folder of a drill", "start it with --drill")
	}
	return nil
}

// announceDrill says that the node is a drill, and where it listens.
func announceDrill(n *node, addresses map[string]string) error {
	if !n.IsDrill {
		return nil
	}
	n.log.Warn(drillNotice)
	n.onWarnings(func() []string { return []string{drillNotice} })
	text := fmt.Sprintf("export PAYHUB_ADDRESS='%s'\nexport PAYHUB_HTTP_ADDRESS='%s'\nexport PAYHUB_MANAGEMENT_ADDRESS='%s'\n",
		addresses[listenGRPC], addresses[listenHTTP], addresses[listenManagement])
	return failure.AtStart(atomicfile.Write(filepath.Join(n.Engine.Data, drillEnvironment), []byte(text)))
}

// notFoundInDrill responds for the payment APIs, which a drill lacks.
func notFoundInDrill(w http.ResponseWriter, r *http.Request) {
	httpguard.Reject(w, http.StatusNotFound, r.Method+" "+r.URL.Path+" is not available. "+drillNotice)
}

// diagnoseDrill replaces the doctor's checks, whose advice is for production. Its error keeps a script from taking a drill for that.
func diagnoseDrill(n *node) backoffice.Diagnosis {
	notice := doctor.Finding{Check: "drill", Level: doctor.Error, Problem: drillNotice, Fix: drillCure}
	return backoffice.Diagnosis{NodeID: n.Engine.NodeID, Findings: []backoffice.DoctorFinding{backoffice.DoctorFinding(notice)}}
}
