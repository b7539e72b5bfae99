package server

import (
	"os"
	"syscall"
)

// ownsProcess is set by Main. A node that runs inside another program must leave its umask alone.
var ownsProcess bool

// keepFilesPrivate closes the data folder, and every file that the process creates from now on, to other users. Only the umask
// reaches the files that RocksDB and SQLite create.
func (n *node) keepFilesPrivate() {
	if ownsProcess {
		syscall.Umask(0o077)
	}
	info, err := os.Stat(n.Engine.Data)
	if err != nil || !info.IsDir() || info.Mode().Perm()&0o007 == 0 {
		return // opening the folder reports what is wrong with it
	}
	// A sticky folder, such as /tmp, is shared on purpose. The group keeps its access, which Kubernetes volumes rely on.
	if info.Mode()&os.ModeSticky != 0 || os.Chmod(n.Engine.Data, info.Mode()&^0o007) != nil {
		n.log.Warn("engine.data is open to all local users, and files of earlier versions in it may be readable", "data", n.Engine.Data)
	}
}
