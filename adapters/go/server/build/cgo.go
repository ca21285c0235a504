package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
)

// listedPackage is an entry of `go list`.
type listedPackage struct {
	ImportPath, Dir   string
	Standard          bool
	GoFiles, CgoFiles []string
}

func (t toolchain) dependencies(hasCgo bool, tags, target string) (all []listedPackage, err error) {
	fields := "-json=ImportPath,Dir,Standard,GoFiles,CgoFiles"
	printed, err := t.command(hasCgo, "list", "-e", "-deps", fields, "-tags", tags, target).Output()
	for decoder := json.NewDecoder(bytes.NewReader(printed)); err == nil && decoder.More(); {
		all = append(all, listedPackage{})
		err = decoder.Decode(&all[len(all)-1])
	}
	return all, err
}

// refuseCgo fails if a package needs C code, which could reach real sockets. A package may have a variant in Go.
func (t toolchain) refuseCgo(tags, target string) error {
	with, err := t.dependencies(true, tags, target)
	if err != nil {
		return err
	}
	without, err := t.dependencies(false, tags, target)
	if err != nil {
		return err
	}
	for _, usual := range with {
		if usual.Standard || len(usual.CgoFiles) == 0 {
			continue
		}
		index := slices.IndexFunc(without, func(p listedPackage) bool { return p.ImportPath == usual.ImportPath })
		isVariant := func(file string) bool { return !slices.Contains(usual.GoFiles, file) }
		switch {
		case index < 0:
			fmt.Fprintf(os.Stderr, "note: %s needs cgo, and is left out\n", usual.ImportPath)
		case slices.ContainsFunc(without[index].GoFiles, isVariant):
			fmt.Fprintf(os.Stderr, "note: %s is built without cgo\n", usual.ImportPath)
		default:
			return fmt.Errorf("%s: not simulated: cgo; use a package in pure Go in place of %s",
				importOfC(filepath.Join(usual.Dir, usual.CgoFiles[0])), usual.ImportPath)
		}
	}
	return nil
}

// importOfC returns the file and line of `import "C"`.
func importOfC(file string) string {
	files := token.NewFileSet()
	if parsed, err := parser.ParseFile(files, file, nil, parser.ImportsOnly); err == nil {
		for _, imported := range parsed.Imports {
			if imported.Path.Value == `"C"` {
				return fmt.Sprint(file, ":", files.Position(imported.Pos()).Line)
			}
		}
	}
	return file
}
