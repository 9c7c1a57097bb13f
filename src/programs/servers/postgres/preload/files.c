// Keeps a copy of the data folder, and puts back what a run has changed. A file or folder that equals its copy has the
// modification time 0, so one `stat` tells.
#include "preload.h"
#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

enum { DATABASE_FLAGS = 4093 };
enum direction { SAVE, RESTORE };

static const struct timespec TIME_ZERO[2];

// Shared by all processes: whether a file of a database was opened for writing, by its OID. Most databases never are,
// and their hundreds of files need no look.
static bool *is_opened;

static int checked(int result, const char *name) {
  if (result >= 0) return result;
  fprintf(stderr, "cannot save or restore %s: %s\n", name, strerror(errno));
  _exit(2);
}

void prepare_files(void) {
  is_opened = mmap(NULL, DATABASE_FLAGS, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (is_opened == MAP_FAILED) _exit(2);
}

static bool *flag_of(const char *oid) { return is_opened + strtoul(oid, NULL, 10) % DATABASE_FLAGS; }

void note_opened(const char *path) {
  if (is_opened != NULL && strncmp(path, "base/", 5) == 0) *flag_of(path + 5) = true;
}

static bool exists(int folder, const char *name) { return faccessat(folder, name, F_OK, 0) == 0; }

static DIR *open_folder(int parent, const char *name) {
  return fdopendir(checked(openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW), name));
}

static const char *next_name(DIR *folder) {
  for (struct dirent *entry; (entry = readdir(folder)) != NULL;)
    if (entry->d_name[0] != '.') return entry->d_name;
  return NULL;
}

static struct stat status_of(int folder, const char *name) {
  struct stat status;
  checked(fstatat(folder, name, &status, AT_SYMLINK_NOFOLLOW), name);
  return status;
}

static void remove_tree(int parent, const char *name) {
  if (unlinkat(parent, name, 0) == 0) return;
  DIR *folder = open_folder(parent, name);
  for (const char *each; (each = next_name(folder)) != NULL;) remove_tree(dirfd(folder), each);
  closedir(folder);
  checked(unlinkat(parent, name, AT_REMOVEDIR), name);
}

// It writes in place, because the file may be mapped into memory.
static void copy_file(int from_folder, int to_folder, const char *name) {
  int from = checked(openat(from_folder, name, O_RDONLY), name);
  int to = checked(openat(to_folder, name, O_WRONLY | O_CREAT, 0600), name);
  off_t length = 0;
  while (checked(sendfile(to, from, &length, 1 << 30), name) > 0) continue;
  if (lseek(to, 0, SEEK_END) != length) checked(ftruncate(to, length), name);
  close(from);
  close(to);
}

static void align_folder(enum direction direction, int live_parent, const char *live_name, int saved_parent,
                         const char *saved_name, bool is_database);

// Makes one entry of the target equal to the source's. The source has it.
static void align_entry(enum direction direction, int live, int saved, const char *name, bool is_database) {
  int from = direction == SAVE ? live : saved, to = direction == SAVE ? saved : live;
  if (S_ISDIR(status_of(from, name).st_mode)) {
    mkdirat(to, name, 0700);
    align_folder(direction, live, name, saved, name, is_database);
    return;
  }
  copy_file(from, to, name);
  utimensat(live, name, TIME_ZERO, 0);
}

static void align_folder(enum direction direction, int live_parent, const char *live_name, int saved_parent,
                         const char *saved_name, bool is_database) {
  bool has_other_names = status_of(live_parent, live_name).st_mtime != 0;
  if (is_database && !has_other_names && !*flag_of(live_name)) return;
  bool holds_databases = strcmp(live_name, "base") == 0;
  // A write through a mapping does not change the time on every file system.
  bool is_mapped = strcmp(live_name, "pg_dynshmem") == 0;
  DIR *live_folder = open_folder(live_parent, live_name), *saved_folder = open_folder(saved_parent, saved_name);
  int live = dirfd(live_folder), saved = dirfd(saved_folder);
  for (const char *name; (name = next_name(live_folder)) != NULL;) {
    struct stat status = status_of(live, name);
    bool is_new = has_other_names && !exists(saved, name);
    if (is_new && direction == RESTORE) remove_tree(live, name);
    else if (is_new || is_mapped || S_ISDIR(status.st_mode) || status.st_mtime != 0)
      align_entry(direction, live, saved, name, holds_databases);
  }
  for (const char *name; has_other_names && (name = next_name(saved_folder)) != NULL;) {
    if (exists(live, name)) continue;
    if (direction == SAVE) remove_tree(saved, name);
    else align_entry(direction, live, saved, name, holds_databases);
  }
  if (has_other_names) futimens(live, TIME_ZERO);
  closedir(live_folder);
  closedir(saved_folder);
}

// A postmaster works in its data folder.
static void align(enum direction direction) {
  mkdir("../saved", 0700);
  align_folder(direction, AT_FDCWD, ".", AT_FDCWD, "../saved", false);
  memset(is_opened, 0, DATABASE_FLAGS);
}

void save_files(void) { align(SAVE); }
void restore_files(void) { align(RESTORE); }
