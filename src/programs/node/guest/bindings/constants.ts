import { OPEN } from '../../../kernel/calls.ts';
import type { Internal } from '../../outside.ts';
import { outside } from '../outside.ts';

/** The numbers of Linux, whatever the real machine has. Each list counts from 1, and a dash stands for a gap. */

const ERRORS = `EPERM ENOENT ESRCH EINTR EIO ENXIO E2BIG ENOEXEC EBADF ECHILD EAGAIN ENOMEM EACCES EFAULT - EBUSY EEXIST EXDEV ENODEV ENOTDIR
  EISDIR EINVAL ENFILE EMFILE ENOTTY ETXTBSY EFBIG ENOSPC ESPIPE EROFS EMLINK EPIPE EDOM ERANGE EDEADLK ENAMETOOLONG ENOLCK ENOSYS
  ENOTEMPTY ELOOP ${'- '.repeat(20)} ENODATA ${'- '.repeat(9)} EPROTO - - - EOVERFLOW ${'- '.repeat(8)} EILSEQ - - - ENOTSOCK
  EDESTADDRREQ EMSGSIZE EPROTOTYPE ENOPROTOOPT EPROTONOSUPPORT ESOCKTNOSUPPORT ENOTSUP - EAFNOSUPPORT EADDRINUSE EADDRNOTAVAIL
  ENETDOWN ENETUNREACH ENETRESET ECONNABORTED ECONNRESET ENOBUFS EISCONN ENOTCONN ESHUTDOWN - ETIMEDOUT ECONNREFUSED EHOSTDOWN
  EHOSTUNREACH EALREADY EINPROGRESS ESTALE - - - - - EDQUOT - - ECANCELED`;
const SIGNALS = `HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU
  XFSZ VTALRM PROF WINCH IO PWR SYS`;
/** libuv's own errors, such as the end of a file, have numbers below this on every system. */
const OWN_OF_LIBUV = -3_000;

function numbered(list: string, prefix = ''): Record<string, number> {
  const entries = list.split(/\s+/).map((name, at) => [prefix + name, at + 1] as const);
  return Object.assign(Object.create(null), Object.fromEntries(entries.filter(([name]) => name !== '-')));
}

const LINUX_ERRORS = numbered(ERRORS);
const numbers = new Map<string, number>();
const errorMap = new Map<number, [string, string]>();
for (const [real, [name, text]] of outside.binding('uv').getErrorMap()) {
  const number = name in LINUX_ERRORS ? -LINUX_ERRORS[name]! : real;
  if (!(name in LINUX_ERRORS) && real > OWN_OF_LIBUV) continue;
  numbers.set(name, number);
  errorMap.set(number, [name, text]);
}

/** libuv's negative number for the name of an error. */
export const errno = (code: string): number => numbers.get(code) ?? numbers.get('UNKNOWN')!;

export const uvBinding = (): object => ({
  ...Object.fromEntries([...numbers].map(([name, number]) => [`UV_${name}`, number])),
  getErrorMap: () => new Map(errorMap),
  getErrorMessage: (number: number) => errorMap.get(number)?.[1] ?? `Unknown system error ${number}`,
  errname: (number: number) => errorMap.get(number)?.[0] ?? `Unknown system error ${number}`,
});

/** Frozen, so that nothing has to be put back between lives. Node's own constants cannot be changed either. */
const copy = (...parts: object[]): Internal => Object.freeze(Object.assign(Object.create(null), ...parts));

export function constantsBinding(): object {
  const real = outside.binding('constants');
  const flags = { O_NOCTTY: 256, O_NONBLOCK: 2_048, O_DIRECT: 16_384, O_DIRECTORY: 65_536, O_NOFOLLOW: 131_072 };
  const { O_SYMLINK: _, ...ofFiles } = real.fs;
  return {
    ...Object.fromEntries(Object.entries(real).map(([name, group]) => [name, copy(group as object)])),
    crypto: Object.assign(Object.create(null), real.crypto),
    fs: copy(ofFiles, OPEN, flags, { O_NOATIME: 262_144 }),
    os: copy({
      UV_UDP_REUSEADDR: 4,
      dlopen: copy({ RTLD_LAZY: 1, RTLD_NOW: 2, RTLD_GLOBAL: 256, RTLD_LOCAL: 0, RTLD_DEEPBIND: 8 }),
      errno: copy(LINUX_ERRORS, { EWOULDBLOCK: 11, EOPNOTSUPP: 95 }),
      signals: copy(numbered(SIGNALS, 'SIG')),
      priority: copy(real.os.priority),
    }),
  };
}
