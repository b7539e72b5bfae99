package install

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/goccy/go-yaml"
)

// Folder is an installation that payhub init has written, in this release or an earlier one.
type Folder struct {
	dir string
	// nodes has each node's settings by its folder. All pods of Helm share one entry.
	nodes map[string]settings
	// namespace is empty unless the target is Helm.
	namespace string
	isSystemd bool
}

// settings are those that a rotation or a chore depends on.
type settings struct {
	Engine struct {
		NodeID        int      `yaml:"nodeId"`
		ContactPoints []string `yaml:"initialContactPoints"`
		Data          string
	}
	HTTP, Management struct{ Listen string }
	Gateway          struct {
		Security struct {
			Roles []struct{ Certificates []string }
		}
	}
	Gossip struct {
		KeyFile string `yaml:"keyFile"`
	}
	Mask struct{ Key string }
}

var (
	nodeFolder    = regexp.MustCompile(`^node-\d+$`)
	namespaceFlag = regexp.MustCompile(`--namespace ([A-Za-z0-9.-]+)`)
)

// Open reads the settings of the installation in dir.
func Open(dir string) (*Folder, error) {
	f := &Folder{dir: dir, nodes: map[string]settings{}}
	if exists(dir, "create-secrets.sh") {
		return f, f.readChart()
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, entry := range entries {
		if !nodeFolder.MatchString(entry.Name()) {
			continue
		}
		var s settings
		if err := f.readYAML(entry.Name()+"/payhub.yaml", &s); err != nil {
			return nil, err
		}
		f.nodes[entry.Name()], f.isSystemd = s, exists(dir, entry.Name()+"/install.sh")
	}
	if len(f.nodes) == 0 {
		return nil, fmt.Errorf("%s has no folder of a node, such as node-0", dir)
	}
	return f, nil
}

func (f *Folder) readChart() error {
	script, err := f.read("create-secrets.sh")
	if err != nil {
		return err
	}
	match := namespaceFlag.FindSubmatch(script)
	if match == nil {
		return errors.New("create-secrets.sh has no --namespace")
	}
	var values struct{ Config settings }
	err = f.readYAML("values.yaml", &values)
	f.namespace, f.nodes["secrets"] = string(match[1]), values.Config
	return err
}

func (f *Folder) read(name string) ([]byte, error) { return os.ReadFile(filepath.Join(f.dir, name)) }

func (f *Folder) readYAML(name string, into any) error {
	text, err := f.read(name)
	if err != nil {
		return err
	}
	if err := yaml.Unmarshal(text, into); err != nil {
		return fmt.Errorf("%s: %s", name, yaml.FormatError(err, false, false)) // The source may have secrets.
	}
	return nil
}

func (f *Folder) nodeFolders() []string { return slices.Sorted(maps.Keys(f.nodes)) }

// Rotation is the result of replacing keys in a [Folder].
type Rotation struct {
	Files []string `json:"files"`
	// Script sends the files to the nodes. It is empty if they read them from the folder.
	Script string `json:"script,omitempty"`
	// Next is what the administrator has to do once the nodes have the files.
	Next string `json:"next"`
}

// apply writes files in the order of their names, and the script that distributes the nodes' own.
func (f *Folder) apply(subject string, files map[string][]byte, next string) (Rotation, error) {
	done := Rotation{Files: slices.Sorted(maps.Keys(files)), Next: next}
	var nodeFiles []string
	for _, name := range done.Files {
		path := filepath.Join(f.dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return done, err
		}
		if err := Replace(path, files[name]); err != nil {
			return done, err
		}
		if filepath.Dir(name) == f.nodeFolders()[0] {
			nodeFiles = append(nodeFiles, filepath.Base(name))
		}
	}
	if !f.isSystemd && f.namespace == "" {
		return done, nil
	}
	var script bytes.Buffer
	data := map[string]any{"Namespace": f.namespace, "Files": nodeFiles, "Secrets": bySecret(nodeFiles)}
	if err := templates.ExecuteTemplate(&script, "distribute.sh.tmpl", data); err != nil {
		return done, err
	}
	done.Script = filepath.Join(f.dir, "distribute-"+subject+".sh")
	return done, Replace(done.Script, script.Bytes())
}

// bySecret lists files as KEY=FILE, under the Secrets into which create-secrets.sh has put them.
func bySecret(files []string) map[string][]string {
	secrets := map[string][]string{}
	for _, file := range files {
		secret, key := "payhub-keys", file
		if file == "gateway.crt" || file == "gateway.key" {
			secret, key = "payhub-tls", "tls"+filepath.Ext(file)
		}
		secrets[secret] = append(secrets[secret], key+"="+file)
	}
	return secrets
}
