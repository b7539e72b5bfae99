package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	cdx "github.com/CycloneDX/cyclonedx-go"
)

// sbom lists the components of all artefacts in CycloneDX. The property payhub:part says where each one is.
func (r *release) sbom() ([]byte, error) {
	vendor, err := run("sh", "-c", `. /etc/os-release && echo "$ID"`)
	if err != nil {
		return nil, err
	}
	components := map[string]cdx.Component{}
	add := func(part, kind, name, version string) {
		purl := fmt.Sprintf("pkg:%s/%s@%s", kind, strings.ReplaceAll(name, "@", "%40"), url.QueryEscape(version))
		components[purl] = cdx.Component{
			BOMRef: purl, PackageURL: purl, Type: cdx.ComponentTypeLibrary, Name: name, Version: version,
			Properties: &[]cdx.Property{{Name: "payhub:part", Value: part}},
		}
	}
	for _, f := range r.runtime {
		add("image", "deb/"+vendor, f.pkg, f.version)
	}
	for _, f := range r.linked {
		add("binary", "deb/"+vendor, f.pkg, f.version)
	}
	for _, m := range r.modules {
		add("binary", "golang", m.path, m.version)
	}
	if err := consolePackages(func(name, version string) { add("console", "npm", name, version) }); err != nil {
		return nil, err
	}
	bom := cdx.NewBOM()
	bom.Metadata = &cdx.Metadata{Timestamp: r.date.Format(time.RFC3339), Component: &cdx.Component{
		Type: cdx.ComponentTypeApplication, Name: "payhub", Version: r.version,
		Hashes: &[]cdx.Hash{{Algorithm: cdx.HashAlgoSHA256, Value: fmt.Sprintf("%x", sha256.Sum256(r.binary))}},
	}}
	bom.Components = &[]cdx.Component{}
	for _, purl := range slices.Sorted(maps.Keys(components)) {
		*bom.Components = append(*bom.Components, components[purl])
	}
	var out bytes.Buffer
	err = cdx.NewBOMEncoder(&out, cdx.BOMFileFormatJSON).SetPretty(true).EncodeVersion(bom, cdx.SpecVersion1_6)
	return out.Bytes(), err
}

// consolePackages visits the npm packages that the embedded console is built from. The lock file does not tell bundled ones from tools.
func consolePackages(visit func(name, version string)) error {
	text, err := os.ReadFile("hub/internal/operators/console/web/package-lock.json")
	if err != nil {
		return err
	}
	var lock struct {
		Packages map[string]struct {
			Version  string
			Optional bool // the tools' binaries for each platform
		}
	}
	if err := json.Unmarshal(text, &lock); err != nil {
		return err
	}
	const folder = "node_modules/"
	for path, p := range lock.Packages {
		if at := strings.LastIndex(path, folder); at >= 0 && !p.Optional {
			visit(path[at+len(folder):], p.Version)
		}
	}
	return nil
}
