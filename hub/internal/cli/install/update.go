package install

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
)

// The states of a [Change].
const (
	Applied = "applied"
	// Offered is a setting that may reject or delete what worked before. It is applied only on request.
	Offered = "offered"
	// Manual is a change that would overwrite the user's edits.
	Manual = "manual"
)

// Change is one difference between an installation and a new one.
type Change struct {
	State string `json:"state"`
	File  string `json:"file"`
	// A setting of the tenants has the same name for each of them, such as hub.tenants.reconciliation.
	Setting string `json:"setting"`
	Tenant  string `json:"tenant,omitempty"`
	// Detail is the setting's value in JSON.
	Detail string `json:"detail"`
}

// Update brings a [Folder] to what this release's payhub init writes. It adds settings, and changes or removes none.
type Update struct {
	Changes []Change `json:"changes"`

	folder *Folder
	files  map[string][]byte
}

// PlanUpdate changes nothing. enable has the offered settings to apply.
func (f *Folder) PlanUpdate(enable []string) (*Update, error) {
	u := &Update{Changes: []Change{}, folder: f, files: map[string][]byte{}}
	usual, err := usualSettings()
	if err != nil {
		return nil, err
	}
	for _, name := range enable {
		if !hasSetting(usual, name) {
			return nil, fmt.Errorf("--enable has %q, which is no setting that payhub init offers", name)
		}
	}
	for _, node := range f.nodeFolders() {
		if err := u.planSettings(node, usual, enable); err != nil {
			return nil, err
		}
	}
	return u, nil
}

// Apply writes the files. If it is interrupted, a new update has the changes that are left.
func (u *Update) Apply() error {
	for _, name := range slices.Sorted(maps.Keys(u.files)) {
		if err := Replace(filepath.Join(u.folder.dir, name), u.files[name]); err != nil {
			return err
		}
	}
	return nil
}
