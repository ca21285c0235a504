// Build compiles a harness of the package highwater/server.
//
//	go run highwater/server/build [-o FILE] [-tags LIST] [PACKAGE]
//
// It is `go build` with a patched standard library, which has a seeded scheduler, a simulated clock, and hooks for
// sockets and files. The patch is an overlay, so your Go stays as it is. Give further flags of `go build` in GOFLAGS.
package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
)

func main() {
	output := flag.String("o", "sim", "the `file` to write")
	tags := flag.String("tags", "", "a comma-separated `list` of build tags")
	flag.Parse()
	err := errors.New("give one package, after the flags")
	if flag.NArg() <= 1 {
		err = build(*output, "highwater_sim,"+*tags, cmp.Or(flag.Arg(0), "."))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "highwater/server/build:", err)
		os.Exit(2)
	}
}

func build(output, tags, target string) error {
	tools, err := currentToolchain()
	if err != nil {
		return err
	}
	if err := tools.requireSupported(); err != nil {
		return err
	}
	files, err := patched(filepath.Join(tools.GOROOT, "src"))
	if err != nil {
		return fmt.Errorf("the patch does not fit %s, so nothing was built: %w; use another release", tools.GOVERSION, err)
	}
	folder, err := os.MkdirTemp("", "highwater-build-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	if tools, err = tools.linked(folder); err != nil {
		return err
	}
	overlay, err := writeOverlay(folder, filepath.Join(tools.GOROOT, "src"), files)
	if err != nil {
		return err
	}
	if err := tools.refuseCgo(tags, target); err != nil {
		return err
	}
	// With -trimpath, findings name the same files on each machine, and the build cache ignores the temporary folder.
	return tools.command(false, "build", "-trimpath", "-overlay", overlay, "-tags", tags, "-o", output, target).Run()
}
