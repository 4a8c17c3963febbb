;; Allocates collected memory without end. `wasm-tools parse` makes the .wasm file of it.
(module
  (type $bytes (array i8))
  (type $link (struct (field (ref $bytes)) (field (ref null $link))))
  (func $grow (param $rest (ref null $link)) (result (ref $link))
    (struct.new $link (array.new_default $bytes (i32.const 10000)) (local.get $rest)))
  (func (export "hoard") (local $all (ref null $link))
    (loop (local.set $all (call $grow (local.get $all))) (br 0)))
  (func (export "churn")
    (loop (drop (call $grow (ref.null $link))) (br 0))))
