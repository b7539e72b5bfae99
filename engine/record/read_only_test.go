package record

import (
	"reflect"
	"runtime"
	"runtime/debug"
	"syscall"
	"testing"
	"unsafe"

	"pgregory.net/rapid"
)

// The log, the outbox and exporters encode the same value concurrently, so an encoder must not write to it, not even the
// value that is already there. The record lies in write-protected memory: any write is a fault.
func TestEncodingOnlyReads(t *testing.T) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	for _, valueType := range ValueTypes() {
		original := rapid.Custom(func(t *rapid.T) *Record {
			r := NewCommand(1, 0, NewValue(valueType))
			r.Type = CommandRejection
			fill(t, reflect.ValueOf(r.Value).Elem())
			return &r
		}).Example(1)
		if fault := faultOf(t, original, func(r *Record) { r.Append(nil) }); fault != nil {
			t.Errorf("encoding %s writes to it: %v", valueType, fault)
		}
	}
	timer := NewCommand(1, 0, &Timer{})
	if faultOf(t, &timer, func(r *Record) { r.Value.(*Timer).DueDate = 0 }) == nil {
		t.Error("a write went unnoticed")
	}
}

// faultOf calls use with a write-protected copy of a record and returns what it panics with.
func faultOf(t *testing.T, r *Record, use func(*Record)) (fault any) {
	memory, err := syscall.Mmap(-1, 0, 1<<16, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_PRIVATE)
	if err != nil {
		t.Fatal(err)
	}
	defer runtime.KeepAlive(r) // the copy's strings point into it
	free, protected := arena(memory), r
	free.move(reflect.ValueOf(&protected).Elem())
	if err := syscall.Mprotect(memory, syscall.PROT_READ); err != nil {
		t.Fatal(err)
	}
	defer func() { fault = recover() }()
	use(protected)
	return nil
}

type arena []byte

func (a *arena) alloc(size uintptr) unsafe.Pointer {
	p := unsafe.Pointer(unsafe.SliceData(*a))
	*a = (*a)[(size+7)&^7:]
	return p
}

// move replaces everything that v points to with copies in the arena.
func (a *arena) move(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if v.IsNil() {
			return
		}
		from := reflect.Indirect(v.Elem())
		to := reflect.NewAt(from.Type(), a.alloc(from.Type().Size()))
		to.Elem().Set(from)
		a.move(to.Elem())
		v.Set(to)
	case reflect.Slice:
		item := v.Type().Elem()
		to := reflect.SliceAt(item, a.alloc(item.Size()*uintptr(v.Len())), v.Len())
		reflect.Copy(to, v)
		for i := range to.Len() {
			a.move(to.Index(i))
		}
		v.Set(to)
	case reflect.Struct:
		for i := range v.NumField() {
			a.move(v.Field(i))
		}
	}
}
