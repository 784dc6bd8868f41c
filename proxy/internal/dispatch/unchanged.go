package dispatch

import (
	"net/url"
	"reflect"
)

// same reports whether two configs say the same, so that what was made of one also serves for the
// other. A thing that a config only refers to is the same if it is the same one: a room, or a TLS
// configuration. A function never is, because nothing tells what it will do.
func same[T any](one, other T) bool {
	a, b := reflect.ValueOf(one), reflect.ValueOf(other)
	for i := range a.NumField() {
		if !sameField(a.Field(i), b.Field(i)) {
			return false
		}
	}
	return true
}

func sameField(a, b reflect.Value) bool {
	switch a.Kind() {
	case reflect.Func:
		return a.IsNil() && b.IsNil()
	case reflect.Interface, reflect.Pointer:
		if _, address := reflect.TypeAssert[*url.URL](a); !address {
			return a.Interface() == b.Interface()
		}
	}
	return reflect.DeepEqual(a.Interface(), b.Interface())
}
