//go:build linux

package server

import (
	"bytes"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// disk is a real folder, with a copy of what is durable in it. Only syncs are followed: each copies what it makes
// durable. So appends, truncation, preallocation and mappings need no code.
//
// The rules are ext4's. A file's sync saves its content, its name, and the names of its folders. Any other creation,
// renaming or removal is durable only after a sync of its folder.
type disk struct {
	root   string
	inodes map[uint64]*inode
	// The names as the server sees them, and those that a power loss must keep. Each begins with a slash.
	live, durable names
	// What may have changed since it was last read, and what always may.
	areNamesStale bool
	stale, mapped map[uint64]bool
	// What has happened since the last save, and the last image.
	isChanged, isSynced bool
	saved               *image
	syncs               int
}

type names map[string]*inode

// inode is a file or a folder.
type inode struct {
	// handle keeps the number from being reused. It is nil if an earlier process has removed the file.
	handle        *os.File
	mode          fs.FileMode
	live, durable sparse
}

// mount takes a folder to which the image was written, or nil for a new disk.
func mount(root string, saved *image) *disk {
	d := &disk{root: root, inodes: map[uint64]*inode{}, durable: names{}, stale: map[uint64]bool{}, mapped: map[uint64]bool{}}
	d.scan()
	if saved != nil {
		d.durable, d.saved = saved.durableNames(d.live), saved
	} else if temporary := d.live["/tmp"]; temporary != nil {
		d.durable["/tmp"] = temporary
	}
	d.areNamesStale = true // a package may have written as it was initialized
	return d
}

// refresh reads what has changed in the folder.
func (d *disk) refresh() {
	if d.areNamesStale {
		d.scan()
		d.closeRemoved()
	}
	for number, f := range d.inodes {
		if (d.areNamesStale || d.stale[number] || d.mapped[number]) && !f.mode.IsDir() {
			content := readSparse(f.handle)
			f.live, d.isChanged = content, d.isChanged || !bytes.Equal(content, f.live)
		}
	}
	d.isChanged, d.areNamesStale = d.isChanged || d.areNamesStale, false
	clear(d.stale)
}

// scan reads the live names.
func (d *disk) scan() {
	d.live = names{}
	must(0, filepath.WalkDir(d.root, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == d.root {
			return err
		}
		info := must(entry.Info())
		number := info.Sys().(*syscall.Stat_t).Ino
		if d.inodes[number] == nil {
			d.inodes[number] = &inode{handle: must(os.Open(name))}
		}
		d.inodes[number].mode = info.Mode()
		d.live[name[len(d.root):]] = d.inodes[number]
		return nil
	}))
}

// sync makes a file or a folder durable.
func (d *disk) sync(number uint64) {
	d.syncs++
	d.refresh()
	f := d.inodes[number]
	if f == nil {
		// Any other number is not on this disk, like that of standard error.
		if must(os.Stat(d.root)).Sys().(*syscall.Stat_t).Ino == number {
			d.isSynced = true
			d.syncFolder("/")
		}
		return
	}
	f.durable, d.isSynced = f.live, true
	for _, name := range d.live.sorted() {
		if d.live[name] == f {
			d.persistPath(name)
			d.syncFolder(name)
		}
	}
}

func (d *disk) syncAll() {
	d.refresh()
	for _, f := range d.live {
		f.durable = f.live
	}
	d.durable, d.isSynced = maps.Clone(d.live), true
}

// syncFolder persists the names in a folder, and then its removals. A file has neither.
func (d *disk) syncFolder(folder string) {
	for _, name := range slices.Concat(d.live.sorted(), d.durable.sorted()) {
		if path.Dir(name) == folder {
			d.persist(name)
		}
	}
}

func (d *disk) persistPath(name string) {
	if name != "/" {
		d.persistPath(path.Dir(name))
		d.persist(name)
	}
}

// persist makes one name, or its removal, durable.
func (d *disk) persist(name string) {
	f := d.live[name]
	if d.durable[name] == f {
		return
	}
	// A renaming is atomic. So the old name goes, and a folder takes its durable content along.
	var content names
	for _, old := range d.durable.sorted() {
		if f != nil && d.durable[old] == f && d.live[old] != f {
			content = d.durable.cut(old)
		}
	}
	// A file that was renamed to make room must not get lost on its way.
	if replaced := d.durable[name]; replaced != nil {
		moved := d.durable.cut(name)
		if other, isLive := d.live.nameOf(replaced); isLive && d.durable[other] != replaced {
			d.persistPath(other)
			d.durable.paste(other, moved)
		}
	}
	if f != nil {
		d.durable[name] = f
		d.durable.paste(name, content)
	}
}

func (n names) sorted() []string { return slices.Sorted(maps.Keys(n)) }

func (n names) nameOf(f *inode) (string, bool) {
	for _, name := range n.sorted() {
		if n[name] == f {
			return name, true
		}
	}
	return "", false
}

// cut removes a name and all below it, and returns them without that name at their beginning.
func (n names) cut(top string) names {
	removed := names{}
	for name, f := range n {
		if rest, ok := strings.CutPrefix(name, top); ok && (rest == "" || rest[0] == '/') {
			removed[rest] = f
			delete(n, name)
		}
	}
	return removed
}

func (n names) paste(top string, below names) {
	for rest, f := range below {
		n[top+rest] = f
	}
}

// save gives Highwater up to three images, of which a power loss keeps one: what is durable; the live names with the
// durable contents, as after a renaming without a sync; and everything.
func (d *disk) save(to interface {
	Save(any)
	Sync()
}) {
	if d.refresh(); !d.isChanged && !d.isSynced {
		return
	}
	put := func(i *image) {
		if !i.equals(d.saved) {
			to.Save(i.shown())
			d.saved = i
		}
	}
	if d.isSynced {
		put(newImage(d.durable, d.durable, false))
		to.Sync()
	}
	everything := newImage(d.live, d.durable, true)
	if everything.Durable != nil && everything.hasUnsyncedData() {
		put(newImage(d.live, d.live, false))
	}
	put(everything)
	d.isChanged, d.isSynced = false, false
}

func (d *disk) closeRemoved() {
	isNamed := map[*inode]bool{}
	for _, f := range slices.Concat(slices.Collect(maps.Values(d.live)), slices.Collect(maps.Values(d.durable))) {
		isNamed[f] = true
	}
	for number, f := range d.inodes {
		if !isNamed[f] {
			f.handle.Close()
			delete(d.inodes, number)
		}
	}
}
