package highwater

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"unicode/utf8"
)

const (
	notUTF8  = "is not UTF-8, so encoding/json changes it; use []byte"
	promoted = `is dropped, because the embedded %s encodes the whole struct; give that field a name`
)

// encodeWhole encodes a wrapper around a value of the user's. It describes a flaw if JSON cannot carry
// that value, because nodes would then act on other data than in a real cluster.
func encodeWhole(wrapper any, what string, value any) (data []byte, flaw string) {
	data, err := json.Marshal(wrapper)
	if err != nil {
		return nil, fmt.Sprintf("%s, a %T, cannot be encoded (%v); use types that encoding/json supports, "+
			"or give yours a MarshalJSON or MarshalText", what, value, err)
	}
	// The encoder has refused cycles, so the search ends.
	if loss := lossIn(reflect.ValueOf(value)); loss != "" {
		return nil, fmt.Sprintf("in %s, (%T)%s", what, value, loss)
	}
	return data, ""
}

// lossIn describes the first data that encoding/json would lose, after its path; or it returns "".
func lossIn(v reflect.Value) string {
	if !v.IsValid() {
		return ""
	}
	return layoutOf(v.Type()).loss(v)
}

func (l *layout) loss(v reflect.Value) string {
	switch {
	case l.lossless:
		return ""
	case v.Kind() == reflect.Interface:
		return lossIn(v.Elem())
	case v.Kind() == reflect.Pointer:
		if v.IsNil() {
			return ""
		}
		return l.element.loss(v.Elem())
	case l.marshals || l.pointerMarshals && v.CanAddr():
		return promotionLoss(v)
	}
	switch v.Kind() {
	case reflect.String:
		if !utf8.ValidString(v.String()) {
			return " " + notUTF8
		}
	case reflect.Struct:
		return l.structLoss(v)
	case reflect.Map:
		return l.mapLoss(v)
	default:
		for i := range v.Len() {
			if loss := l.element.loss(v.Index(i)); loss != "" {
				return fmt.Sprintf("[%d]%s", i, loss)
			}
		}
	}
	return ""
}

func (l *layout) structLoss(v reflect.Value) string {
	for i := range l.fields {
		f := &l.fields[i]
		value, err := v.FieldByIndexErr(f.Index)
		switch {
		case err != nil: // an embedded pointer is nil
		case f.layout != nil:
			if loss := f.layout.loss(value); loss != "" {
				return "." + f.path + loss
			}
		case isEmpty(value):
		case l.pointerMarshals:
			return " has a marshaler only for its pointer, which encoding/json does not call here; use a pointer"
		default:
			return "." + f.path + " " + f.dropped
		}
	}
	return ""
}

// mapLoss picks the least loss, because a map has no fixed order.
func (l *layout) mapLoss(v reflect.Value) (least string) {
	for key, value := range v.Seq2() {
		if key.Kind() == reflect.String && !utf8.ValidString(key.String()) {
			return " has a key that " + notUTF8
		}
		if loss := l.element.loss(value); loss != "" {
			loss = fmt.Sprintf("[%v]%s", key, loss)
			least = min(cmp.Or(least, loss), loss)
		}
	}
	return least
}

// promotionLoss trusts a marshaler, unless a struct has only inherited it: it cannot see the other fields then.
func promotionLoss(v reflect.Value) string {
	if v.Kind() != reflect.Struct || !v.CanInterface() {
		return ""
	}
	t := v.Type()
	for i := range t.NumField() {
		if !t.Field(i).Anonymous {
			continue
		}
		// The copy has an address, by which an unexported field can be encoded too.
		whole := reflect.New(t)
		whole.Elem().Set(v)
		part := reflect.NewAt(t.Field(i).Type, whole.Elem().Field(i).Addr().UnsafePointer())
		if !marshals(part.Type()) && !marshals(t.Field(i).Type) || !encodeAlike(whole, part) {
			continue
		}
		for j := range t.NumField() {
			if j != i && !holdsNoData(t, t.Field(j)) && !isEmpty(v.Field(j)) {
				return "." + t.Field(j).Name + " " + fmt.Sprintf(promoted, t.Field(i).Name)
			}
		}
		if loss := lossIn(part); loss != "" {
			return "." + t.Field(i).Name + loss
		}
	}
	return ""
}

func encodeAlike(one, other reflect.Value) bool {
	first, _ := json.Marshal(one.Interface())
	second, err := json.Marshal(other.Interface())
	return err == nil && bytes.Equal(first, second)
}

// isEmpty reports whether a decoder's zero value can stand for v.
func isEmpty(v reflect.Value) bool {
	return v.IsZero() || (v.Kind() == reflect.Slice || v.Kind() == reflect.Map) && v.Len() == 0
}
