/* Preloaded into a program, kills it just before one of its changes to a directory.
 *
 * COUNTDOWN_DIRECTORY names the directory, and COUNTDOWN_COUNT says how many changes succeed. */

#define _GNU_SOURCE
#undef _FORTIFY_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))

static atomic_long change_count;

static void count_path(const char *path) {
    const char *directory = getenv("COUNTDOWN_DIRECTORY");
    if (strncmp(path, directory, strlen(directory)) != 0) {
        return;
    }
    if (atomic_fetch_add(&change_count, 1) >= atol(getenv("COUNTDOWN_COUNT"))) {
        raise(SIGKILL);
    }
}

static void count_file(int file) {
    char link[32];
    char path[PATH_MAX] = {0};
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    if (readlink(link, path, sizeof path - 1) > 0) {
        count_path(path);
    }
}

#define COUNTED(result, name, parameters, arguments, count) \
    result name parameters {                                \
        count;                                              \
        return REAL(name) arguments;                        \
    }

COUNTED(int, mkdir, (const char *path, mode_t mode), (path, mode), count_path(path))
COUNTED(int, rename, (const char *from, const char *to), (from, to), count_path(from))
COUNTED(int, unlink, (const char *path), (path), count_path(path))
COUNTED(int, fsync, (int file), (file), count_file(file))
COUNTED(int, fdatasync, (int file), (file), count_file(file))
COUNTED(int, ftruncate64, (int file, off64_t len), (file, len), count_file(file))
COUNTED(ssize_t, write, (int file, const void *bytes, size_t len), (file, bytes, len),
        count_file(file))
COUNTED(ssize_t, pwrite64, (int file, const void *bytes, size_t len, off64_t offset),
        (file, bytes, len, offset), count_file(file))

int open64(const char *path, int flags, ...) {
    mode_t mode = 0;
    if ((flags & O_CREAT) || (flags & O_TMPFILE) == O_TMPFILE) {
        va_list rest;
        va_start(rest, flags);
        mode = va_arg(rest, mode_t);
        va_end(rest);
        count_path(path);
    }
    return REAL(open64)(path, flags, mode);
}
