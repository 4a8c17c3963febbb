// Package runtime lends Go's memory to the host, for the generated bindings.
//
// No Go value points to lent memory until the bindings have made one, so it is pinned that long.
// This relies on one goroutine at a time calling out of the component.
package runtime

import (
	"runtime"
	"unsafe"
)

var (
	// lent holds the memory that the host has been given and the bindings have not taken over.
	lent      runtime.Pinner
	isStarted bool
)

func init() {
	isStarted = true
}

// Allocate returns zeroed memory that stays until the pinner releases it. The bindings call it
// before they call out, and by then have taken over the memory that was lent for earlier calls.
func Allocate(pinner *runtime.Pinner, size, _ uintptr) unsafe.Pointer {
	Unpin()
	return allocate(pinner, size)
}

// Unpin takes back the lent memory. Go values point to whatever is still needed.
func Unpin() {
	lent.Unpin()
}

// realloc gives the host memory for the arguments of an export and the results of an import.
//
// It must not call out of the component. The garbage collector would, to read the clocks, so it is
// held off.
//
//go:wasmexport cabi_realloc
func realloc(old unsafe.Pointer, oldSize, _, size uint32) unsafe.Pointer {
	if !isStarted {
		// The WASI adapter needs its state for the first system call, before Go has a heap.
		return sbrk(uintptr(size))
	}
	procPin()
	pauseClock(1)
	memory := allocate(&lent, uintptr(size))
	if oldSize > 0 {
		copy(unsafe.Slice((*byte)(memory), size), unsafe.Slice((*byte)(old), oldSize))
	}
	pauseClock(0)
	procUnpin()
	return memory
}

// allocate returns memory aligned to 8 bytes, which is as much as anything in WIT needs.
func allocate(pinner *runtime.Pinner, size uintptr) unsafe.Pointer {
	if size == 0 {
		return nil
	}
	memory := unsafe.Pointer(unsafe.SliceData(make([]uint64, (size+7)/8)))
	pinner.Pin(memory)
	return memory
}

// sbrk takes whole pages away from Go's heap.
//
//go:linkname sbrk runtime.sbrk
func sbrk(size uintptr) unsafe.Pointer

// procPin keeps the goroutine from starting or assisting a collection, until procUnpin.
//
//go:linkname procPin runtime.procPin
func procPin() int

//go:linkname procUnpin runtime.procUnpin
func procUnpin()

//go:wasmimport wasi_snapshot_preview1 adapter_monotonic_clock_set_paused
func pauseClock(isPaused uint32)
