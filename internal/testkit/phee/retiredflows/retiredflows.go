// Package retiredflows has the seven flows without legs that earlier releases deployed, as the last of them had the files. Tests deploy
// them as a site's own flows, because stored payments still run on them and a site may have bound a copy.
package retiredflows

import (
	"embed"
	"io/fs"
	"os"
	"testing"
)

// The process ids.
const (
	LocalTransfer            = "local-transfer"
	MojaloopTransfer         = "mojaloop-transfer"
	MojaloopIncomingTransfer = "mojaloop-incoming-transfer"
	MojaloopExchangeRate     = "mojaloop-exchange-rate"
	MojaloopExchangeReserve  = "mojaloop-exchange-reserve"
	GSMATransfer             = "mobile-gsma-transfer"
	MPESACollection          = "mobile-mpesa-collection"
)

//go:embed models
var models embed.FS

// Files returns the models, each named after its process id, and the scenario files that three of them have.
func Files() fs.FS {
	files, _ := fs.Sub(models, "models") // the name is valid
	return files
}

// BPMN returns the model of a process id, and panics for any other.
func BPMN(id string) []byte {
	content, err := fs.ReadFile(Files(), id+".bpmn")
	if err != nil {
		panic(err)
	}
	return content
}

// Folder writes the files to a temporary folder, for `payhub dev --flows` or `payhub deploy`.
func Folder(t testing.TB) string {
	t.Helper()
	folder := t.TempDir()
	if err := os.CopyFS(folder, Files()); err != nil {
		t.Fatal(err)
	}
	return folder
}
