package highwater

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"runtime"
	"runtime/debug"
	"strings"
)

// usageError is a panic for a wrong use of this package, which is no violation.
type usageError string

// failure returns the answer for a panic. It must run in the deferred call.
func failure(cause any) []byte {
	place := panicPlace()
	if why, ok := cause.(usageError); ok {
		return encode(object{"error": strings.TrimPrefix(place+": "+string(why), ": ")})
	}
	fmt.Fprintf(os.Stderr, "panic: %v\n%s", cause, debug.Stack())
	return encode(struct {
		Failed string `json:"failed"`
		At     string `json:"at,omitempty"`
	}{fmt.Sprint(cause), place})
}

// panicPlace returns the innermost file and line outside this package and the standard library.
func panicPlace() string {
	callers := make([]uintptr, 128)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	frame, more := frames.Next()
	// The first frame is in the runtime. With -trimpath its root is ".", and only the runtime is skipped.
	standard, own := path.Dir(path.Dir(frame.File))+"/", reflect.TypeFor[IO]().PkgPath()+"."
	for more {
		frame, more = frames.Next()
		if strings.HasPrefix(frame.File, standard) || strings.HasPrefix(frame.File, "runtime/") ||
			strings.HasPrefix(frame.Function, own) {
			continue
		}
		return fmt.Sprintf("%s:%d", relative(frame.File), frame.Line)
	}
	return ""
}

// relative removes the current folder from the start of a path.
func relative(file string) string {
	if folder, err := os.Getwd(); err == nil {
		return strings.TrimPrefix(file, filepath.ToSlash(folder)+"/")
	}
	return file
}
