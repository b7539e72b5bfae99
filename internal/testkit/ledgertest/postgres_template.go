package ledgertest

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
)

// template is a new server's data folder. initdb costs about a second of CPU time, so a process runs it only for its first server.
var template struct {
	sync.Mutex
	files []templateFile
}

type templateFile struct {
	path     string
	isFolder bool
	content  []byte
}

// createData writes the data folder of a new server.
func (p *Postgres) createData(ctx context.Context, initdb string) error {
	data := filepath.Join(p.folder, "data")
	template.Lock()
	defer template.Unlock()
	if template.files == nil {
		made := p.command(ctx, initdb, "-D", data, "-U", "payhub", "-A", "trust", "-E", "UTF8", "--locale=C", "-N")
		text, err := made.CombinedOutput()
		if err != nil {
			return fmt.Errorf("initdb: %w: %s", err, bytes.TrimSpace(text))
		}
		template.files, err = readFolder(os.DirFS(data))
		return err
	}
	for _, file := range template.files {
		if err := p.create(filepath.Join(data, file.path), file); err != nil {
			return err
		}
	}
	return nil
}

func readFolder(folder fs.FS) (files []templateFile, _ error) {
	err := fs.WalkDir(folder, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		file := templateFile{path: path, isFolder: entry.IsDir()}
		if !file.isFolder {
			file.content, err = fs.ReadFile(folder, path)
		}
		files = append(files, file)
		return err
	})
	if err != nil {
		return nil, err
	}
	return files, nil
}

func (p *Postgres) create(path string, file templateFile) (err error) {
	if file.isFolder {
		err = os.Mkdir(path, 0o700)
	} else {
		err = os.WriteFile(path, file.content, 0o600)
	}
	if err != nil || p.owner == nil {
		return err
	}
	return os.Chown(path, int(p.owner.Uid), int(p.owner.Gid))
}
