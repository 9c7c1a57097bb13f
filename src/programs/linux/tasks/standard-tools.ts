/** The tools of POSIX and of a base system whose manuals give their exit codes a meaning. A script asks them, and reacts. */
export const STANDARD_TOOLS: ReadonlySet<string> = new Set(
  `awk base64 basename cat chgrp chmod chown cksum cmp comm cp cut date dd df diff dirname du expr find findmnt getconf
   getent gzip head hostname id install ip kill ln ls md5sum mkdir mkfifo mktemp mountpoint mv nproc od pgrep pidof pkill
   printenv printf ps readlink realpath rm rmdir sed seq sha256sum sleep sort stat stty sync sysctl tail tar tee touch
   tput tr tty uname uniq wc which xargs yes`.split(/\s+/),
);
