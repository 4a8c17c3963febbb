// Sorts the words of its input. Then the argument `exit` exits with 3, `trap` overflows the stack,
// and `throw` throws.

@file:OptIn(ExperimentalWasmInterop::class, UnsafeWasmMemoryApi::class)

import kotlin.wasm.unsafe.UnsafeWasmMemoryApi
import kotlin.wasm.unsafe.withScopedMemoryAllocator

@WasmImport("wasi_snapshot_preview1", "proc_exit")
private external fun exit(status: Int)

@WasmImport("wasi_snapshot_preview1", "args_get")
private external fun readArguments(pointers: Int, bytes: Int): Int

fun main() {
    val words = generateSequence(::readlnOrNull).flatMap { line -> line.split(" ") }
    print(words.filterNot(::isNumber).sorted().joinToString(" "))

    // This is more garbage than fits in a filter's memory, so the collector has to run.
    repeat(5000) { garbage = ByteArray(1 shl 20) }

    when (firstArgument()) {
        "exit" -> exit(3)
        "trap" -> println(depth())
        "throw" -> error("asked to throw")
    }
}

private var garbage = ByteArray(0)

// Every word throws an exception, which is caught.
private fun isNumber(word: String): Boolean = runCatching { word.toInt() }.isSuccess

private fun depth(): Int = depth() + 1

private fun firstArgument(): String = withScopedMemoryAllocator { allocator ->
    val bytes = allocator.allocate(256)
    readArguments(allocator.allocate(64).address.toInt(), bytes.address.toInt())
    ByteArray(256) { index -> (bytes + index).loadByte() }.decodeToString().split('\u0000')[1]
}
