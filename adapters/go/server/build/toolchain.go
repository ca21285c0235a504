package main

import (
	"encoding/json"
	"fmt"
	"go/version"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// The patch uses the runtime's internals, so it is applied only to the releases that it was tested with.
const oldest, newest = "go1.25", "go1.27"

// toolchain is the Go that the current module uses.
type toolchain struct{ GOVERSION, GOROOT, GOOS, GOARCH string }

func currentToolchain() (t toolchain, err error) {
	command := exec.Command("go", "env", "-json", "GOVERSION", "GOROOT", "GOOS", "GOARCH")
	command.Stderr = os.Stderr
	printed, err := command.Output()
	if err != nil {
		return t, fmt.Errorf("go env: %w", err)
	}
	return t, json.Unmarshal(printed, &t)
}

func (t toolchain) requireSupported() error {
	name, _, _ := strings.Cut(t.GOVERSION, " ")
	if release := version.Lang(name); version.Compare(release, oldest) < 0 || version.Compare(release, newest) > 0 {
		return fmt.Errorf("%s is not supported; use %s to %s, for example by GOTOOLCHAIN=%[3]s.0", t.GOVERSION, oldest, newest)
	}
	if t.GOOS != "linux" || t.GOARCH != "amd64" && t.GOARCH != "arm64" {
		return fmt.Errorf("%s/%s is not supported; use Linux on amd64 or arm64", t.GOOS, t.GOARCH)
	}
	return nil
}

// linked returns the same toolchain behind a link in this folder. Go refuses an overlay for files in the module
// cache, where it keeps the toolchains that it has downloaded.
func (t toolchain) linked(folder string) (toolchain, error) {
	real := t.GOROOT
	t.GOROOT = filepath.Join(folder, "go")
	return t, os.Symlink(real, t.GOROOT)
}

// command returns a call of its command go.
func (t toolchain) command(hasCgo bool, arguments ...string) *exec.Cmd {
	command := exec.Command(filepath.Join(t.GOROOT, "bin", "go"), arguments...)
	cgo := "CGO_ENABLED=0"
	if hasCgo {
		cgo = "CGO_ENABLED=1"
	}
	command.Env = append(os.Environ(), "GOROOT="+t.GOROOT, "GOTOOLCHAIN=local", cgo)
	command.Stderr = os.Stderr
	return command
}
