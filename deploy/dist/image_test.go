package main

import (
	"bytes"
	"io"
	"os"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

// Package tarball reads the format of docker save and docker load. A small program stands in for payhub.
func TestTheImageIsAlsoAnArchiveOfDocker(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir("../..")
	program, err := os.ReadFile("/bin/true")
	must(err)
	archive, err := (&release{binary: program, number: "1.2.3", work: t.TempDir()}).image()
	must(err)
	tag, err := name.NewTag("localhost/payhub:1.2.3")
	must(err)
	image, err := tarball.Image(func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(archive)), nil }, &tag)
	must(err)
	config, err := image.ConfigFile()
	must(err)
	layers, err := image.Layers()
	must(err)
	if len(layers) != len(config.RootFS.DiffIDs) {
		t.Fatalf("%d layers for %v", len(layers), config.RootFS)
	}
	for i, layer := range layers {
		content, err := layer.Uncompressed()
		must(err)
		if digest, _, err := v1.SHA256(content); err != nil || digest != config.RootFS.DiffIDs[i] {
			t.Errorf("layer %d has the digest %v, %v", i, digest, err)
		}
	}
}
