// PostgreSQL refuses to run as root, so firedrill runs it as `nobody`. Where that user cannot reach the installation, as
// below /root, the server stays root and gets this library of its own, which makes it believe otherwise.
#include <unistd.h>

enum { NOBODY = 65534 };

uid_t getuid(void) { return NOBODY; }
uid_t geteuid(void) { return NOBODY; }
