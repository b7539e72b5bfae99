package restore

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/internal/platform/atomicfile"
	"github.com/payhub/payhub/internal/platform/failure"
)

const (
	// drillMark is the file that makes a data folder a drill's.
	drillMark = "DRILL"
	// DrillNotice tells a user that a node is a drill.
	DrillNotice = "This is a drill. It pays nothing, and reaches no account system, rail, webhook or production store."
	// DrillCure is what to do about it.
	DrillCure = "Stop it and delete its folder when you are done."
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
	return atomicfile.Write(filepath.Join(folder, drillMark), []byte(DrillNotice+"\n"))
}

// CheckDrill keeps a drill off a real node's data, and a real node off a drill's, whose payments the real cluster also makes.
func CheckDrill(c *config.Loaded) error {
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
