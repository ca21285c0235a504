package highwater

import (
	"cmp"
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"sync"
)

// layout describes how encoding/json treats the values of a type.
type layout struct {
	kind reflect.Kind
	// lossless and exported spare a search: encoding loses nothing, and decoding meets no unexported field.
	lossless, exported bool
	// marshals and pointerMarshals report whether the type, or its pointer, encodes itself.
	marshals, pointerMarshals bool
	// element is that of a map, pointer, slice or array.
	element *layout
	fields  []field
}

// field is a field of a struct, or of a struct that it embeds.
type field struct {
	reflect.StructField
	path   string // as in "Header.Term"
	key    string // in JSON
	tagged bool
	// Either the field is encoded by layout, or it is dropped for this reason.
	layout  *layout
	dropped string
}

const (
	unexported = `is unexported, so encoding/json drops it; export it, or tag it json:"-" if it may be lost`
	clashing   = `has the JSON name of another field, so encoding/json drops it; give it another name by a json tag`
)

// layouts is a cache. Its lock also hides the unfinished layouts of recursive types.
var layouts = struct {
	sync.Mutex
	of map[reflect.Type]*layout
}{of: map[reflect.Type]*layout{}}

func layoutOf(t reflect.Type) *layout {
	layouts.Lock()
	defer layouts.Unlock()
	return lockedLayoutOf(t)
}

func lockedLayoutOf(t reflect.Type) *layout {
	if known := layouts.of[t]; known != nil {
		return known
	}
	l := &layout{kind: t.Kind(), marshals: marshals(t), pointerMarshals: marshals(reflect.PointerTo(t))}
	layouts.of[t] = l
	lossless, exported := l.kind != reflect.String && l.kind != reflect.Interface, true
	switch l.kind {
	case reflect.Struct:
		l.fields, lossless = fieldsOf(t), !l.pointerMarshals
		for _, f := range l.fields {
			lossless = lossless && f.layout != nil && f.layout.lossless
			exported = exported && f.layout != nil && f.layout.exported
		}
	case reflect.Map, reflect.Pointer, reflect.Slice, reflect.Array:
		l.element = lockedLayoutOf(t.Elem())
		lossless = l.element.lossless && (l.kind != reflect.Map || t.Key().Kind() != reflect.String)
		exported = l.element.exported
	}
	l.lossless, l.exported = lossless, exported || reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]())
	return l
}

func marshals(t reflect.Type) bool {
	return t.Implements(reflect.TypeFor[json.Marshaler]()) || t.Implements(reflect.TypeFor[encoding.TextMarshaler]())
}

// fieldsOf returns the fields that can hold data, and decides which of them JSON has.
func fieldsOf(t reflect.Type) []field {
	fields := flatten([]reflect.Type{t})
	candidates := slices.Clone(fields)
	for i := range fields {
		switch f := &fields[i]; {
		case f.dropped != "":
		case slices.ContainsFunc(candidates, f.yieldsTo):
			f.dropped = clashing
		default:
			f.layout = lockedLayoutOf(f.Type)
		}
	}
	return fields
}

// yieldsTo settles a clash: the shallowest field of a name wins, and then a tagged one. After a tie, none does.
func (f *field) yieldsTo(other field) bool {
	if other.key != f.key || other.dropped != "" || other.path == f.path {
		return false
	}
	return len(other.Index) < len(f.Index) || len(other.Index) == len(f.Index) && (other.tagged || !f.tagged)
}

// flatten lists the fields of the last struct, which the earlier ones embed.
func flatten(structs []reflect.Type) (fields []field) {
	t := structs[len(structs)-1]
	for i := range t.NumField() {
		f := field{StructField: t.Field(i)}
		if holdsNoData(t, f.StructField) {
			continue
		}
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		f.path, f.key, f.tagged = f.Name, cmp.Or(name, f.Name), name != ""
		inner := pointee(f.Type)
		switch embeds := f.Anonymous && inner.Kind() == reflect.Struct; {
		case !embeds && !f.IsExported():
			f.dropped = unexported
		case embeds && !f.tagged && slices.Contains(structs, inner):
			f.dropped = clashing
		case embeds && !f.tagged:
			for _, it := range flatten(append(structs, inner)) {
				it.path, it.Index = f.Name+"."+it.path, append([]int{i}, it.Index...)
				fields = append(fields, it)
			}
			continue
		}
		fields = append(fields, f)
	}
	return fields
}

// holdsNoData reports whether a field is omitted on purpose, is a lock, or is a cache of generated protobuf code.
func holdsNoData(owner reflect.Type, f reflect.StructField) bool {
	_, isProtobuf := reflect.PointerTo(owner).MethodByName("ProtoReflect")
	return f.Tag.Get("json") == "-" || f.Name == "_" ||
		pointee(f.Type) == reflect.TypeFor[sync.Mutex]() || pointee(f.Type) == reflect.TypeFor[sync.RWMutex]() ||
		isProtobuf && (f.Name == "state" || f.Name == "sizeCache")
}

func pointee(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}
