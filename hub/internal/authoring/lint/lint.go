// Package lint checks models as a deployment would, and warns of what would deploy and then go wrong.
package lint

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/dmn"
	"github.com/payhub/payhub/hub/internal/authoring/decisionlint"
	"github.com/payhub/payhub/hub/internal/authoring/fieldlint"
	"github.com/payhub/payhub/hub/internal/authoring/moneytask"
)

// Placeholder is the literal that the flows of Payment Hub EE carry where the name of the financial institution belongs.
const Placeholder = "DFSPID"

// MaxDeployment is the size of the largest request that the gateway accepts.
const MaxDeployment = 4 << 20

// File is what lint says of one file.
type File struct {
	File      string   `json:"file"`
	Processes []string `json:"processes"`
	Decisions []string `json:"decisions,omitempty"`
	Forms     []string `json:"forms,omitempty"`
	Error     string   `json:"error,omitempty"`
	// Warnings do not make the engine reject the file.
	Warnings []string `json:"warnings"`
	// Faults are the warnings that prove a rule wrong. The engine would accept the file, but [CheckDeployment] does not.
	Faults []string `json:"faults,omitempty"`

	models []*bpmn.Process
	// Model has the decisions of a DMN file.
	Model   *dmn.Model `json:"-"`
	Content []byte     `json:"-"`
}

// All checks the files of one deployment together. dfsp is the tenant that has replaced the [Placeholder], if any. Once ctx has ended,
// the result lacks the remaining files.
func All(ctx context.Context, resources []sdk.Resource, dfsp string, now time.Time) (files []File) {
	for i := 0; i < len(resources) && ctx.Err() == nil; i++ {
		files = append(files, One(resources[i], dfsp, now))
	}
	lintMoneyJobs(files, resources[:len(files)])
	lintMoneyTasks(files)
	return files
}

// One makes the checks that need no other file.
func One(r sdk.Resource, dfsp string, now time.Time) File {
	file := File{File: r.Name, Processes: []string{}, Warnings: []string{}, Content: r.Content}
	if err := file.read(r, dfsp, now); err != nil {
		file.Error = err.Error()
	}
	return file
}

// Warnings returns those of all files.
func Warnings(files []File) []string {
	all := []string{}
	for _, f := range files {
		all = append(all, f.Warnings...)
	}
	return all
}

// CheckGrants adds a warning for each grant that a process names and does not have. granted has the grants' names by process.
func CheckGrants(files []File, granted map[string][]string) {
	for i := range files {
		for _, p := range files[i].models {
			files[i].Warnings = append(files[i].Warnings, moneytask.LintGrants(p, granted[p.ID])...)
		}
	}
}

// lintMoneyTasks checks the files together, because a flow's money tasks may be in the processes that it calls.
func lintMoneyTasks(files []File) {
	var all []*bpmn.Process
	for _, f := range files {
		all = append(all, f.models...)
	}
	found, isFlow, effects := moneytask.Lint(all), moneytask.InEach(all), effectsIn(all)
	for i := range files {
		for _, p := range files[i].models {
			files[i].Warnings = append(files[i].Warnings, slices.Concat(found[p], loopWarnings(p, effects), selfStarts(p, effects))...)
			files[i].Warnings = append(files[i].Warnings, fieldlint.Warnings(p, isFlow[p])...)
			files[i].Faults = append(files[i].Faults, fieldlint.Faults(p, isFlow[p])...)
		}
	}
}

// read notes the ids and warnings of a resource.
func (file *File) read(r sdk.Resource, dfsp string, now time.Time) error {
	if len(r.Content) > MaxDeployment {
		return fmt.Errorf("'%s': the file has %d bytes, but a deployment has at most %d: split the model", r.Name, len(r.Content), MaxDeployment)
	}
	switch strings.ToLower(filepath.Ext(r.Name)) {
	case ".dmn":
		model, err := dmn.Parse(r.Name, r.Content, dmn.Options{})
		if err != nil {
			return err
		}
		file.Model = model
		unknownFields, err := decisionlint.Warnings(model, r.Content)
		if err != nil {
			unknownFields = []string{"the fields of payment were not checked: " + err.Error()}
		}
		file.Warnings = append(append(file.Warnings, model.Warnings...), unknownFields...)
		for _, d := range model.Decisions {
			file.Decisions = append(file.Decisions, d.ID)
		}
	case ".rpa":
		_, _, err := bpmn.ReadLinkable(r.Name, r.Content)
		return err
	case ".form":
		form, err := bpmn.ReadForm(r.Name, r.Content)
		if err != nil {
			return err
		}
		file.Forms = []string{form.ID}
	default:
		read, err := bpmn.Read(r.Name, r.Content)
		if err != nil {
			return err
		}
		file.models = read.Processes
		for _, p := range read.Processes {
			file.Processes = append(file.Processes, p.ID)
			file.Warnings = append(append(file.Warnings, warnings(p, dfsp)...), openHolds(p)...)
			for _, w := range append(p.Warnings(), p.TimerWarnings(now.UnixMilli())...) {
				file.Warnings = append(file.Warnings, fmt.Sprintf("process %s: element %s: %s", p.ID, w.Element, w.Text))
			}
		}
	}
	return nil
}
