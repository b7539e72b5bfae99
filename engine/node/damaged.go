package node

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/payhub/payhub/engine/raftlog"
	"github.com/payhub/payhub/internal/platform/atomicfile"
)

// damageNote is the file in the data folder that says what was found wrong with the log beside it. Whoever starts the
// node again, which service managers do within seconds, must not bring that data back among the voters.
const damageNote = "damaged.txt"

// repairPage says what a person can do about damage.
const repairPage = "docs/guides/operate/backup.md"

var errSingleDamaged = errors.New("a single node needs its backup")

// damaged tells whether an error says that the node's data is not what was written, or not what the others have.
func damaged(err error) bool { return errors.As(err, new(*raftlog.DamagedError)) }

// notingDamage has damage on the disk before a function hears of it that ends the process.
func notingDamage(data string, fatal func(error)) func(error) {
	var one sync.Mutex // log and states may fail at once
	return func(err error) {
		if damage, ok := errors.AsType[*raftlog.DamagedError](err); ok {
			one.Lock()
			defer one.Unlock()
			note := filepath.Join(data, damageNote)
			if damage.StateOf != 0 {
				note = stateNote(data, int32(damage.StateOf))
			}
			if failed := noteDamage(note, err.Error()); failed != nil {
				err = fmt.Errorf("%w; the next start will not know this (move the data folder away before): %w", err, failed)
			}
		}
		fatal(err)
	}
}

func noteDamage(note, found string) error { return atomicfile.Write(note, []byte(found+"\n")) }

// openSound opens the node's log. Damaged data is set aside first where the others can replace it: the node begins anew, and
// gets a vote when it has caught up. Elsewhere it stays out.
func (n *Node) openSound() (*raftlog.Node, error) {
	open := func() (*raftlog.Node, error) {
		return raftlog.OpenNode(filepath.Clean(n.config.Data), raftlog.NodeOptions{
			ID: n.config.ID, Formats: n.config.Program.Formats, MinFree: n.config.MinFree, Fatal: n.config.Fatal, Logger: n.config.RaftLogger,
		})
	}
	note, cure := filepath.Join(n.config.Data, damageNote), repairPage
	text, err := os.ReadFile(note)
	found := strings.TrimSpace(string(text))
	switch {
	case err == nil:
		cure += "; if the data is whole again, remove " + note
	case absent(err):
		log, err := open()
		if !damaged(err) {
			return log, err
		}
		found = err.Error()
	default:
		return nil, fmt.Errorf("read this node's corruption marker: %w", err)
	}
	if err := n.replaceable(); err != nil {
		return nil, fmt.Errorf("this node's data is corrupt, so it does not join: %w (%s). Cause: %s", err, cure, found)
	}
	aside, err := setNotedAside(note, found, func() (string, error) { return raftlog.MoveAside(n.config.Data) })
	if err != nil {
		return nil, fmt.Errorf("set this node's damaged data aside: %w", err)
	}
	n.config.Logger.Error("this node's data was damaged: it is set aside, and the node starts empty and replicates from the others",
		"folder", aside, "found", found)
	return open()
}

// replaceable is an error where this node's data cannot come from the others, or has no room beside the damaged data.
func (n *Node) replaceable() error {
	if n.config.single() {
		return errSingleDamaged
	}
	c := n.configuration()
	if c == nil {
		return fmt.Errorf("without %s it does not know the other replicas of its partitions", filepath.Join(n.config.Data, copyName))
	}
	if err := c.Replaceable(n.config.ID, ""); err != nil {
		return err
	}
	return n.roomBeside(filepath.Join(n.config.Data, "log"), filepath.Join(n.config.Data, "partitions"))
}

// roomBeside is an error when the disk cannot take a second copy of some folders.
func (n *Node) roomBeside(folders ...string) error {
	size, err := sizeOf(folders...)
	if err != nil {
		return err
	}
	free, err := raftlog.Disk{}.Free(n.config.Data)
	if err == nil && free < size+n.config.MinFree {
		err = fmt.Errorf("a new copy beside the damaged one needs %d MiB on the disk, %d MiB are free (make room, or move the folders damaged-… "+
			"in %s to another disk)", (size+n.config.MinFree)>>20, free>>20, n.config.Data)
	}
	return err
}

// setNotedAside has damaged data moved into a folder of its own, and its note last: after a crash on the way the next start
// goes on with what is left.
func setNotedAside(note, found string, move func() (folder string, err error)) (folder string, err error) {
	if err := noteDamage(note, found); err != nil {
		return "", err
	}
	if folder, err = move(); err != nil {
		return "", err
	}
	if err := os.Rename(note, filepath.Join(folder, damageNote)); err != nil {
		return "", err
	}
	return folder, raftlog.Disk{}.SyncDir(filepath.Dir(note))
}

// sizeOf is what the files below some folders take, in bytes; a folder may be missing.
func sizeOf(folders ...string) (size uint64, err error) {
	for _, folder := range folders {
		err = errors.Join(err, filepath.WalkDir(folder, func(_ string, e fs.DirEntry, err error) error {
			if errors.Is(err, fs.ErrNotExist) {
				return nil
			}
			if err != nil || e.IsDir() {
				return err
			}
			info, err := e.Info()
			if err == nil {
				size += uint64(info.Size())
			}
			return err
		}))
	}
	return size, err
}
