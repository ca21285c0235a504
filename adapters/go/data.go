package highwater

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// Data is the JSON of a message's body or of a disk.
type Data []byte

// Decode unmarshals the data, and reports whether there was any. It panics if the data does
// not fit the target. A target that encoding/json cannot fill is an error, not a violation.
func (d Data) Decode(target any) bool {
	if len(d) == 0 || string(d) == "null" {
		return false
	}
	if err := json.Unmarshal(d, target); d.isOfTarget(err) {
		panic(usageError(fmt.Sprintf("Decode cannot fill a %T (%v); give it a pointer to concrete, exported types, "+
			"or give yours an UnmarshalJSON or UnmarshalText", target, err)))
	} else if err != nil {
		panic(fmt.Errorf("cannot decode %s: %w", d, err))
	}
	if l := layoutOf(reflect.TypeOf(target)); !l.exported {
		var tree any
		_ = json.Unmarshal(d, &tree) // only its keys matter
		if path := l.unfilled(tree); path != "" {
			panic(usageError(fmt.Sprintf("in the target of Decode, (%T)%s %s", target, path, unexported)))
		}
	}
	return true
}

// isOfTarget reports whether an error of json.Unmarshal is the fault of the target's type, and not of the data.
func (d Data) isOfTarget(err error) bool {
	if err == nil {
		return false
	}
	if mismatch := (*json.UnmarshalTypeError)(nil); errors.As(err, &mismatch) {
		// Every key is a string, so a type that takes none cannot be the key of a map.
		rest := d[min(int(mismatch.Offset), len(d)):]
		isKey := mismatch.Value == "string" && bytes.HasPrefix(bytes.TrimSpace(rest), []byte(":"))
		return isKey || mismatch.Type.Kind() == reflect.Interface ||
			strings.Contains(err.Error(), "cannot set embedded pointer")
	}
	return errors.As(err, new(*json.InvalidUnmarshalError))
}

// unfilled returns the path of an unexported field for which decoded JSON has a key, or "".
func (l *layout) unfilled(tree any) string {
	if l.exported {
		return ""
	}
	if l.kind == reflect.Pointer {
		return l.element.unfilled(tree)
	}
	fields, _ := tree.(map[string]any)
	keys := slices.Sorted(maps.Keys(fields))
	if l.kind != reflect.Struct {
		elements, _ := tree.([]any)
		for _, key := range keys {
			elements = append(elements, fields[key])
		}
		for _, element := range elements {
			if path := l.element.unfilled(element); path != "" {
				return "[]" + path
			}
		}
		return ""
	}
	for _, key := range keys {
		if f := l.fieldFor(key); f != nil && f.layout == nil {
			return "." + f.path
		} else if f != nil {
			if path := f.layout.unfilled(fields[key]); path != "" {
				return "." + f.path + path
			}
		}
	}
	return ""
}

// fieldFor returns the field that a key fills, or else an unexported one of its name, or nil.
func (l *layout) fieldFor(key string) (best *field) {
	for i := range l.fields {
		f := &l.fields[i]
		if f.layout != nil && f.key == key {
			return f
		}
		if strings.EqualFold(f.key, key) && (f.layout != nil || f.dropped == unexported && best == nil) {
			best = f
		}
	}
	return best
}
