;; Uses exceptions, collected memory, externref, atomics and a 64-bit memory, and exits with 7.
;; `wasm-tools parse` makes the .wasm file of it.
(module
  (import "wasi_unstable" "proc_exit" (func $exit (param i32)))
  (type $box (struct (field i32)))
  (tag $thrown (param (ref $box)))
  (memory (export "memory") 1)
  (memory $wide i64 1)
  (table 200000 externref)
  (func (export "_start")
    (i32.atomic.store $wide (i64.const 0) (i32.const 7))
    (block $caught (result (ref $box))
      (try_table (catch $thrown $caught)
        (throw $thrown (struct.new $box (i32.load $wide (i64.const 0)))))
      (unreachable))
    (call $exit (struct.get $box 0))))
