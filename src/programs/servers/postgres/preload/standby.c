// A backend on a standby is one that finds the server in recovery, and PostgreSQL itself then refuses what a standby
// cannot do. That state is in shared memory, so it is set only during the turns of such a backend.
#include "preload.h"

enum { IN_ARCHIVE_RECOVERY = 1, RECOVERY_IS_DONE = 2 };

// The variable is not exported. It lies between these two arrays, and an exported function returns it.
static volatile int *find_recovery_state(void) {
  volatile int *end = *POSTGRES(int **, "BufferBlocks");
  for (volatile int *word = *POSTGRES(int **, "MainLWLockArray"); word < end; word++) {
    if (*word != RECOVERY_IS_DONE) continue;
    *word = IN_ARCHIVE_RECOVERY;
    bool is_found = POSTGRES(int (*)(void), "GetRecoveryState")() == IN_ARCHIVE_RECOVERY;
    *word = RECOVERY_IS_DONE;
    if (is_found) return word;
  }
  order.flags &= ~IS_STANDBY;
  report_unsupported("a standby with this build of PostgreSQL");
}

void set_in_recovery(bool is_in_recovery) {
  static volatile int *state;
  if (!(order.flags & IS_STANDBY)) return;
  if (state == NULL) state = find_recovery_state();
  *state = is_in_recovery ? IN_ARCHIVE_RECOVERY : RECOVERY_IS_DONE;
}
