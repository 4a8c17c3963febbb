// Preloaded into programs under valgrind, which unmaps the vDSO. rustix asks the kernel for its
// address and would crash on reading it. With an empty page there, it makes system calls instead.

#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/prctl.h>

enum { GET_AUXV = 0x41555856 };

__attribute__((constructor)) static void map_empty_vdso(void) {
  unsigned long entries[256] = {0};
  if (getauxval(AT_SYSINFO_EHDR) || prctl(GET_AUXV, entries, sizeof entries, 0L, 0L) < 0) return;
  for (unsigned long *entry = entries; entry[0] != AT_NULL; entry += 2) {
    if (entry[0] == AT_SYSINFO_EHDR) {
      mmap((void *)entry[1], 1, PROT_READ, MAP_FIXED | MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    }
  }
}
