//go:build linux

package server

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// savedDisk keeps images as Highwater does: the first is durable, and a power loss leaves any of them.
type savedDisk [][]byte

func (s *savedDisk) Save(content any) { *s = append(*s, must(json.Marshal(content))) }
func (s *savedDisk) Sync()            { *s = (*s)[len(*s)-1:] }

// filesIn returns the contents of a folder's files by their names.
func filesIn(root string) map[string]string {
	files := map[string]string{}
	must(0, filepath.WalkDir(root, func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			files[name[len(root):]] = string(must(os.ReadFile(name)))
		}
		return err
	}))
	return files
}

func restored(t *testing.T, saved []byte) string {
	root := t.TempDir()
	readImage(saved).write(root)
	return root
}

// Random changes, syncs and crashes. The reference knows only which files must be there.
func TestSyncedFilesSurviveAnyPowerLoss(t *testing.T) {
	checked := 0
	for seed := range uint64(20) {
		random, root, saved := rand.New(rand.NewPCG(seed, 0)), t.TempDir(), savedDisk{nil}
		d := mount(root, nil)
		// A synced content that is live must survive under some name, and under its own until something is renamed.
		synced, named := map[string]bool{}, map[string]string{}
		anyName := func() string { return []string{"/a", "/b", "/a/a", "/a/b", "/b/a", "/"}[random.IntN(6)] }
		for step := range 60 {
			name := anyName()
			switch random.IntN(8) {
			case 0:
				_ = os.Mkdir(root+name, 0o755) // many of these fail
			case 1, 2:
				_ = os.WriteFile(root+name, fmt.Append(nil, step, strings.Repeat("\x00", random.IntN(99)), step), 0o644)
			case 3:
				if os.Rename(root+name, root+anyName()) == nil {
					clear(named)
				}
			case 4:
				if name != "/" {
					_ = os.Remove(root + name)
				}
			case 5, 6:
				if info, err := os.Stat(root + name); err == nil {
					d.sync(info.Sys().(*syscall.Stat_t).Ino)
					if content, err := os.ReadFile(root + name); err == nil {
						synced[string(content)], named[name] = true, string(content)
					}
				}
			case 7:
				root = restored(t, saved[len(saved)-1])
				d = mount(root, readImage(saved[len(saved)-1]))
			}
			d.areNamesStale = true
			d.save(&saved)

			live := filesIn(root)
			if last := filesIn(restored(t, saved[len(saved)-1])); !maps.Equal(last, live) {
				t.Fatalf("seed %d, step %d: a crash leaves %q of %q", seed, step, last, live)
			}
			for _, image := range [][]byte{saved[0], saved[random.IntN(len(saved))]} {
				kept := filesIn(restored(t, image))
				for name, content := range live {
					isLost := synced[content] && !slices.Contains(slices.Collect(maps.Values(kept)), content)
					if isLost || named[name] == content && kept[name] != content {
						t.Fatalf("seed %d, step %d: a power loss leaves %q of %q", seed, step, kept, live)
					}
					if synced[content] {
						checked++
					}
				}
			}
		}
	}
	if checked < 500 {
		t.Errorf("only %d synced files were checked", checked)
	}
}
