//! `compute KIND COUNT` repeats one kind of work COUNT times, and prints a checksum.

const std = @import("std");

const Kind = enum { calls, sieve, sort };

pub fn main(init: std.process.Init) !void {
    const allocator = std.heap.wasm_allocator;
    const arguments = try init.minimal.args.toSlice(allocator);
    const kind = std.meta.stringToEnum(Kind, arguments[1]) orelse return error.UnknownKind;
    const count = try std.fmt.parseInt(u32, arguments[2], 10);
    const numbers = try allocator.alloc(u32, 100_000);

    // The work depends on the index, so that the compiler cannot move it out of the loop.
    var sum: u64 = 0;
    for (0..count) |index| sum += switch (kind) {
        .calls => fibonacci(31 + index % 2),
        .sieve => countPrimes(4_000_000 - index % 2),
        .sort => median(numbers, index),
    };

    const line = try std.fmt.allocPrint(allocator, "{d}\n", .{sum});
    try std.Io.File.stdout().writeStreamingAll(init.io, line);
}

fn fibonacci(index: u32) u32 {
    return if (index < 2) index else fibonacci(index - 1) + fibonacci(index - 2);
}

var is_composite: [4_000_000]bool = undefined;

fn countPrimes(limit: u32) u32 {
    @memset(&is_composite, false);

    var count: u32 = 0;
    for (2..limit) |number| {
        if (is_composite[number]) continue;
        count += 1;
        var multiple = 2 * number;
        while (multiple < limit) : (multiple += number) is_composite[multiple] = true;
    }
    return count;
}

fn median(numbers: []u32, seed: u32) u32 {
    var generator = std.Random.DefaultPrng.init(seed);
    generator.fill(std.mem.sliceAsBytes(numbers));
    std.sort.heap(u32, numbers, {}, std.sort.asc(u32));
    return numbers[numbers.len / 2];
}
