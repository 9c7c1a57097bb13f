/** All of firedrill's C. The package compiles a part at its first use, and the release has each of them ready. */

export interface NativePart {
  /** From `src`. */
  readonly folder: string;
  /** The first gives the result its name. Headers are listed too, so that a change of one compiles again. */
  readonly files: readonly string[];
  readonly flags: readonly string[];
  /** It runs beside Linux programs, which are for x86-64 on every machine. */
  readonly isForPrograms?: boolean;
}

const SHARED = ['-shared', '-fPIC'];
export const PRELOAD_FLAGS = [...SHARED, '-ldl'];

const LINUX = 'programs/linux/native';
const TRACER = ['tracer.c', 'traps.c', 'calls.h', 'layout.h', 'traps.h'];

const preload = (server: string, ...files: string[]): NativePart => ({
  folder: `programs/servers/${server}/preload`,
  files,
  flags: PRELOAD_FLAGS,
});

export const NATIVE_PARTS = {
  // Its second thread runs until the process ends, so it must never be unloaded.
  tracer: { folder: LINUX, files: TRACER, flags: [...SHARED, '-pthread', '-Wl,-z,nodelete'] },
  vdso: {
    folder: LINUX,
    files: ['vdso.c', 'layout.h', 'vdso.lds'],
    flags: [...SHARED, '-nostdlib', '-s', '-Wl,--hash-style=both,--build-id=none,-soname=linux-vdso.so.1'],
    isForPrograms: true,
  },
  emulatedTracer: {
    folder: LINUX,
    files: ['server.c', ...TRACER],
    flags: ['-static', '-s', '-pthread'],
    isForPrograms: true,
  },
  sandbox: {
    folder: 'replicated/confirm/machine/native',
    files: ['sandbox.c', 'program.c', 'calls.c', '../../../own/read-only.c', 'sandbox.h'],
    flags: [],
    isForPrograms: true,
  },
  readOnly: { folder: 'replicated/own', files: ['read-only.c'], flags: ['-Drun_read_only=main'] },
  postgres: preload(
    'postgres',
    'postmaster.c',
    'backend.c',
    'statement.c',
    'socket.c',
    'standby.c',
    'world.c',
    'files.c',
    'shared-memory.c',
    'preload.h',
  ),
  initdb: preload('postgres', 'shared-memory.c', 'preload.h'),
  notRoot: preload('postgres', 'not-root.c'),
  redis: preload('redis', 'link.c', 'sockets.c', 'machine.c', 'threads.c', 'preload.h'),
  mongodb: preload('mongodb', 'mongod.c'),
  mysql: preload('mysql', 'mysqld.c'),
} as const satisfies Record<string, NativePart>;

export type PartName = keyof typeof NATIVE_PARTS;

export const sourcesOf = ({ folder, files }: NativePart): URL[] =>
  files.map((name) => new URL(`../../${folder}/${name}`, import.meta.url));
