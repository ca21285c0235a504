//go:build linux

package server

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"highwater"
	"io/fs"
	"maps"
	"os"
	"path"
	"reflect"
	"slices"
)

// imageMax limits the data on a disk, without its runs of zeros. Each save sends all of it to Highwater.
const imageMax = 1 << 20

// image is a disk as Highwater keeps it while the node is down.
type image struct {
	Files []imageFile
	// Live and Durable have indices of Files. Durable is nil if it equals Live.
	Live    map[string]int
	Durable map[string]int `json:",omitzero"`
}

type imageFile struct {
	Mode fs.FileMode
	Data sparse `json:",omitempty"`
	// Durable is nil if it equals Data.
	Durable sparse `json:",omitzero"`
}

// newImage lists these names. Without hasUnsynced, the files have their durable contents.
func newImage(live, durable names, hasUnsynced bool) *image {
	result, indices := &image{}, map[*inode]int{}
	list := func(all names) map[string]int {
		listed := map[string]int{}
		for _, name := range all.sorted() {
			f := all[name]
			if _, isListed := indices[f]; !isListed {
				file := imageFile{Mode: f.mode, Data: f.durable}
				if hasUnsynced && !bytes.Equal(f.live, f.durable) {
					file.Data, file.Durable = f.live, append(sparse{}, f.durable...)
				}
				indices[f], result.Files = len(result.Files), append(result.Files, file)
			}
			listed[name] = indices[f]
		}
		return listed
	}
	if result.Live = list(live); !maps.Equal(live, durable) {
		result.Durable = list(durable)
	}
	return result
}

func (i *image) equals(other *image) bool { return reflect.DeepEqual(i, other) }

// shown returns the files with their sizes, for reports, and the image itself under "$", which reports leave out.
func (i *image) shown() map[string]any {
	fields, total := map[string]any{"$": i}, 0
	for name, index := range i.Live {
		if file := i.Files[index]; !file.Mode.IsDir() {
			fields[name] = fmt.Sprintf("%d B #%04x", file.Data.size(), crc32.ChecksumIEEE(file.Data)>>16)
			total += len(file.Data)
		}
	}
	if total > imageMax {
		largest := slices.MaxFunc(slices.Sorted(maps.Keys(i.Live)), func(one, other string) int {
			return len(i.Files[i.Live[one]].Data) - len(i.Files[i.Live[other]].Data)
		})
		fail("a node's files have more than 1 MiB of data, most of all " + largest +
			"; configure smaller files, and let the server log to standard error")
	}
	return fields
}

// readImage returns nil for an empty disk.
func readImage(saved highwater.Data) *image {
	var fields struct {
		Image *image `json:"$"`
	}
	if len(saved) > 0 {
		must(0, json.Unmarshal(saved, &fields))
	}
	return fields.Image
}

func (i *image) hasUnsyncedData() bool {
	return slices.ContainsFunc(i.Files, func(f imageFile) bool { return f.Durable != nil })
}

// settled returns the image with all of it durable, or nil if that changes nothing.
func (i *image) settled() *image {
	if i == nil || i.Durable == nil && !i.hasUnsyncedData() {
		return nil
	}
	live := names{}
	inodes := make([]inode, len(i.Files))
	for name, index := range i.Live {
		inodes[index] = inode{mode: i.Files[index].Mode, durable: i.Files[index].Data}
		live[name] = &inodes[index]
	}
	return newImage(live, live, false)
}

// write creates the live files in an empty folder.
func (i *image) write(root string) {
	if i == nil {
		return
	}
	written := map[int]string{}
	for _, name := range slices.Sorted(maps.Keys(i.Live)) {
		index, target := i.Live[name], path.Join(root, name)
		switch file := i.Files[index]; {
		case written[index] != "":
			must(0, os.Link(written[index], target))
		case file.Mode.IsDir():
			must(0, os.Mkdir(target, file.Mode.Perm()))
		default:
			file.Data.write(target, file.Mode)
		}
		written[index] = target
	}
}

// durableNames gives the files that were written their contents, and returns the durable names.
func (i *image) durableNames(live names) names {
	inodes := make([]*inode, len(i.Files))
	for name, index := range i.Live {
		if live[name] != nil {
			inodes[index] = live[name]
		}
	}
	for index, file := range i.Files {
		if inodes[index] == nil {
			inodes[index] = &inode{mode: file.Mode}
		}
		if inodes[index].live, inodes[index].durable = file.Data, file.Data; file.Durable != nil {
			inodes[index].durable = file.Durable
		}
	}
	listed, durable := i.Durable, names{}
	if listed == nil {
		listed = i.Live
	}
	for name, index := range listed {
		durable[name] = inodes[index]
	}
	return durable
}
