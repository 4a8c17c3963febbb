//! Sorts the words of its input. Then the argument `exit` exits with 3, and `trap` traps.

const std = @import("std");

pub fn main() !void {
    const allocator = std.heap.wasm_allocator;
    const input = try std.fs.File.stdin().readToEndAlloc(allocator, 1 << 24);

    var words: std.ArrayList([]const u8) = .empty;
    var tokens = std.mem.tokenizeAny(u8, input, " \n");
    while (tokens.next()) |word| try words.append(allocator, word);
    std.sort.heap([]const u8, words.items, {}, isBefore);

    try std.fs.File.stdout().writeAll(try std.mem.join(allocator, " ", words.items));
    try std.fs.File.stderr().writeAll("sorted\n");

    for (try std.process.argsAlloc(allocator)) |argument| {
        if (std.mem.eql(u8, argument, "exit")) std.process.exit(3);
        if (std.mem.eql(u8, argument, "trap")) @panic("asked to trap");
    }
}

fn isBefore(_: void, left: []const u8, right: []const u8) bool {
    return std.mem.lessThan(u8, left, right);
}
