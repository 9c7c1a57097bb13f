/* The release's bin/firedrill. It becomes the Node beside it, and may be reached through any link. A shell script would start later. */
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { EXIT_INTERNAL = 70 };

static int fail(const char *path) {
  fprintf(stderr, "firedrill: cannot use %s: %m\n  remedy: keep the release's folder whole, and only link to its bin/firedrill\n", path);
  return EXIT_INTERNAL;
}

int main(int count, char **words) {
  static char folder[PATH_MAX], node[PATH_MAX + 32], script[PATH_MAX + 32];
  if (readlink("/proc/self/exe", folder, sizeof folder - 1) < 0) return fail("/proc/self/exe");
  *strrchr(folder, '/') = '\0';
  snprintf(node, sizeof node, "%s/../runtime/bin/node", folder);
  snprintf(script, sizeof script, "%s/../runtime/firedrill", folder);
  char *all[count + 2];
  all[0] = node;
  all[1] = script;
  memcpy(all + 2, words + 1, count * sizeof *words);
  execv(node, all);
  return fail(node);
}
