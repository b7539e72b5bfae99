package server

import (
	"fmt"
	"net/http"
	"path/filepath"

	"github.com/payhub/payhub/hub/internal/durability/restore"
	"github.com/payhub/payhub/internal/platform/atomicfile"
	"github.com/payhub/payhub/internal/platform/failure"
	"github.com/payhub/payhub/internal/platform/httpguard"
)

// drillEnvironment is the file that points payhub's commands at a running drill.
const drillEnvironment = "drill.env"

// announceDrill says that the node is a drill, and where it listens.
func announceDrill(n *node, addresses map[string]string) error {
	if !n.IsDrill {
		return nil
	}
	n.log.Warn(restore.DrillNotice)
	n.onWarnings(func() []string { return []string{restore.DrillNotice} })
	text := fmt.Sprintf("export PAYHUB_ADDRESS='%s'\nexport PAYHUB_HTTP_ADDRESS='%s'\nexport PAYHUB_MANAGEMENT_ADDRESS='%s'\n",
		addresses[listenGRPC], addresses[listenHTTP], addresses[listenManagement])
	return failure.AtStart(atomicfile.Write(filepath.Join(n.Engine.Data, drillEnvironment), []byte(text)))
}

// notFoundInDrill responds for the payment APIs, which a drill lacks.
func notFoundInDrill(w http.ResponseWriter, r *http.Request) {
	httpguard.Reject(w, http.StatusNotFound, r.Method+" "+r.URL.Path+" is not available. "+restore.DrillNotice)
}
