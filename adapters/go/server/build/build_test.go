package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestOtherReleasesAreRefusedByName(t *testing.T) {
	for release, isSupported := range map[string]bool{
		"go1.24.13": false, "go1.25.0": true, "go1.26.3 X:jsonv2": true, "go1.27.5": true, "go1.28rc1": false, "devel go1.28-1a2b": false,
	} {
		err := toolchain{GOVERSION: release, GOOS: "linux", GOARCH: "amd64"}.requireSupported()
		if (err == nil) != isSupported || err != nil && !strings.Contains(err.Error(), release) {
			t.Errorf("%s: %v", release, err)
		}
	}
}

func TestPatchNeedsEachOfItsPlaces(t *testing.T) {
	tools, err := currentToolchain()
	if err != nil {
		t.Fatal(err)
	}
	source := t.TempDir()
	for _, e := range edits {
		text, err := os.ReadFile(filepath.Join(tools.GOROOT, "src", e.file))
		if err != nil {
			t.Fatal(err)
		}
		name, changed := filepath.Join(source, e.file), strings.Replace(string(text), "func socket(", "func newSocket(", 1)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil || os.WriteFile(name, []byte(changed), 0o644) != nil {
			t.Fatal("cannot copy", e.file)
		}
	}
	if files, err := patched(source); files != nil || err == nil || !strings.Contains(err.Error(), "net/sock_posix.go has 0 places") {
		t.Errorf("%d files are patched: %v", len(files), err)
	}
}
