//! Sorts the words of its input. Then the argument `exit` exits with 3, and `trap` traps.

const std = @import("std");

pub fn main(init: std.process.Init) !void {
    const allocator = std.heap.wasm_allocator;
    var stdin = std.Io.File.stdin().readerStreaming(init.io, &.{});
    const input = try stdin.interface.allocRemaining(allocator, .limited(1 << 24));

    var words: std.ArrayList([]const u8) = .empty;
    var tokens = std.mem.tokenizeAny(u8, input, " \n");
    while (tokens.next()) |word| try words.append(allocator, word);
    std.sort.heap([]const u8, words.items, {}, isBefore);

    const sorted = try std.mem.join(allocator, " ", words.items);
    try std.Io.File.stdout().writeStreamingAll(init.io, sorted);
    try std.Io.File.stderr().writeStreamingAll(init.io, "sorted\n");

    for (try init.minimal.args.toSlice(allocator)) |argument| {
        if (std.mem.eql(u8, argument, "exit")) std.process.exit(3);
        if (std.mem.eql(u8, argument, "trap")) @panic("asked to trap");
    }
}

fn isBefore(_: void, left: []const u8, right: []const u8) bool {
    return std.mem.lessThan(u8, left, right);
}
