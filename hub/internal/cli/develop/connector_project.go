package develop

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// project is a connector's connector.json: how it is built and started, in whatever language, and a job that it carries
// out with one effect.
type project struct {
	JobType   string            `json:"jobType"`
	Variables json.RawMessage   `json:"variables"`
	Headers   map[string]string `json:"headers"`
	Secret    string            `json:"secret"`   // name of the secret that it sends; "" is none
	ReadOnly  bool              `json:"readOnly"` // the job has no side effect
	Build     []string          `json:"build"`    // a command, run in the folder; none is nothing to build
	Command   []string          `json:"command"`  // starts it; a path with separators is one in the folder
	// AtMostOnce is for a target that neither deduplicates nor can be queried.
	AtMostOnce bool `json:"atMostOnce"`
	// Target is the protocol of what it calls; left out, that of the kit's own payments.
	Target *sdktest.Protocol `json:"target"`
	dir    string
}

// readProject reads connector.json of a folder.
func readProject(what, dir string) (*project, error) {
	file := filepath.Join(dir, "connector.json")
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, kit.Usage(what, err.Error(), "name the folder of a connector; payhub connector new makes one")
	}
	p := &project{}
	if err := json.Unmarshal(text, p); err != nil {
		return nil, kit.Usage(what, file+": "+err.Error(), "")
	}
	if p.JobType == "" || len(p.Command) == 0 || len(p.Variables) == 0 {
		return nil, kit.Usage(what, file+": jobType, variables and command are needed", "docs/tutorials/write-a-connector.md explains the file")
	}
	if p.AtMostOnce && p.ReadOnly {
		return nil, kit.Usage(what, file+": atMostOnce and readOnly exclude each other", "a read may be repeated")
	}
	if p.Target != nil {
		p.Target.WithoutKeys = p.AtMostOnce
		if _, err := p.Target.API(); err != nil {
			return nil, kit.Usage(what, file+": target: "+err.Error(), "docs/tutorials/write-a-connector.md explains the file")
		}
	}
	if p.Target != nil && p.ReadOnly != (p.Target.Read != sdktest.AskRequest{}) {
		return nil, kit.Usage(what, file+": readOnly needs a target with read, and any other connector one with send and ask",
			"docs/tutorials/write-a-connector.md explains the file")
	}
	if p.dir, err = filepath.Abs(dir); err != nil {
		return nil, kit.Usage(what, err.Error(), "")
	}
	if program := p.Command[0]; filepath.Base(program) != program && !filepath.IsAbs(program) {
		p.Command[0] = filepath.Join(p.dir, program)
	}
	return p, nil
}

// build runs the build command.
func (p *project) build(ctx context.Context, what string) error {
	if len(p.Build) == 0 {
		return nil
	}
	command := exec.CommandContext(ctx, p.Build[0], p.Build[1:]...)
	command.Dir = p.dir
	if out, err := command.CombinedOutput(); err != nil {
		return kit.Failed(what, fmt.Sprintf("the connector does not build: %v\n%s", err, out), "")
	}
	return nil
}

// start starts the connector with more variables than the kit's.
func (p *project) start(environ ...string) func(sdktest.Setup) (sdktest.Process, error) {
	return sdktest.Command(p.dir, environ, p.Command[0], p.Command[1:]...)
}

// subject is the project as the contract kit wants it.
func (p *project) subject() sdktest.Subject {
	s := sdktest.Subject{JobType: p.JobType, Variables: string(p.Variables), Headers: p.Headers, Secret: p.Secret, ReadOnly: p.ReadOnly, Start: p.start()}
	s.AtMostOnce = p.AtMostOnce
	if p.Target != nil {
		s.Target = func() (sdktest.Target, error) {
			api, err := p.Target.API()
			if err != nil {
				return nil, err
			}
			return sdktest.NewTarget(api)
		}
	}
	return s
}
