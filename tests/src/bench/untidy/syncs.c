/* Appends a byte to the file $APEX_SYNCS for each sync of the program that preloads this. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static int counted(long call, int file) {
    const char *path = getenv("APEX_SYNCS");
    int counter = path ? open(path, O_WRONLY | O_APPEND | O_CREAT, 0600) : -1;
    if (counter >= 0) {
        syscall(SYS_write, counter, "", 1);
        close(counter);
    }
    return (int)syscall(call, file);
}

int fsync(int file) { return counted(SYS_fsync, file); }

int fdatasync(int file) { return counted(SYS_fdatasync, file); }
