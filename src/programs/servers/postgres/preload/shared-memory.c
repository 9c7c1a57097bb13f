// Shared memory outlives a killed process, and lies outside the folder that is removed afterwards. These functions keep it
// from staying behind. `initdb` gets them as a library of their own.
#include "preload.h"
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <unistd.h>

// Marked like this, a System V segment goes with its last process.
void *shmat(int id, const void *address, int flags) {
  void *attached = REAL(shmat)(id, address, flags);
  shmctl(id, IPC_RMID, NULL);
  return attached;
}

// A POSIX segment becomes a file of the working folder. Its name begins with a slash.
int shm_open(const char *name, int flags, mode_t mode) { return open(name + 1, flags, mode); }
int shm_unlink(const char *name) { return unlink(name + 1); }
