package highwater

import "errors"

// ErrDisk is a simulated failure of a write or a sync.
var ErrDisk = errors.New("simulated I/O error")

// File is a node's disk, or one of its two files.
type File struct {
	io   *IO
	name string
}

// Disk returns the whole disk. With [Model.Files], a replica can only sync it.
func (io *IO) Disk() File { return File{io: io} }

// File returns one of [Model.Files].
func (io *IO) File(name string) File { return File{io, name} }

// Save replaces the content with its argument, which is encoded like [Message.Body]. The write survives
// a crash, but is sure to survive a power loss only after [File.Sync]. A failure acts as [IO.Stop].
func (f File) Save(content any) { _ = f.use("save", &content, false) }

// Sync makes all writes so far durable. A failure acts as [IO.Stop].
func (f File) Sync() { _ = f.use("sync", nil, false) }

// TrySave is like [File.Save], but returns [ErrDisk]. The content then stays as it was.
func (f File) TrySave(content any) error { return f.use("save", &content, true) }

// TrySync is like [File.Sync], but returns [ErrDisk]. The unsynced writes are then lost.
func (f File) TrySync() error { return f.use("sync", nil, true) }

func (f File) use(operation string, content *any, checked bool) error {
	step := &f.io.step
	if step.stopped {
		return ErrDisk
	}
	var saved any
	if content != nil {
		saved = *content
	}
	f.io.emitWhole(operation, struct {
		Disk    *any   `json:"disk,omitempty"`
		File    string `json:"file,omitempty"`
		Checked bool   `json:"checked,omitempty"`
	}{content, f.name, checked}, "the saved value", saved)
	if step.Failing--; step.Failing != 0 {
		return nil
	}
	if !checked {
		f.io.Stop()
	}
	return ErrDisk
}
