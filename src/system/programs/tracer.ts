import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findHiddenCalls, warningAbout } from '../../linux/outer-filter.ts';
import { type Addon, loadAddon } from '../../linux/tracing/addon.ts';
import { systemReason, UserError } from '../../plan/user-error.ts';
import { compileLibrary } from '../../servers/compile.ts';
import { collectGarbageEarly } from './garbage.ts';
import { turnSeconds } from './runaway.ts';

const VDSO_FLAGS = [
  '-nostdlib',
  '-fno-stack-protector',
  '-fcf-protection=none',
  '-s',
  '-Wl,--hash-style=both,--build-id=none,-soname=linux-vdso.so.1',
];

const sources = (...names: string[]): URL[] =>
  names.map((name) => new URL(`../../linux/native/${name}`, import.meta.url));

let loaded: Addon | undefined;

export function requireLinux(platform: string = process.platform, architecture: string = process.arch): void {
  if (platform === 'linux' && architecture === 'x64') return;
  throw new UserError(
    `Linux programs (\`command\` and \`tools\`) need Linux on x86-64, and this is ${platform} on ${architecture}`,
    'run this system in CI, in WSL 2 or on another x86-64 machine, because an emulated container on Apple silicon cannot be traced; Node programs and the built-in models work here',
  );
}

function load(): Addon {
  let folder: string | undefined;
  try {
    folder = mkdtempSync(join(tmpdir(), 'firedrill-tracer-'));
    // Its second thread runs until the process ends, so it must never be unloaded.
    const addon = compileLibrary(sources('tracer.c', 'layout.h'), folder, ['-pthread', '-Wl,-z,nodelete']);
    return loadAddon(addon, compileLibrary(sources('vdso.c', 'layout.h', 'vdso.lds'), folder, VDSO_FLAGS));
  } catch (error) {
    if (folder !== undefined && Object(error).code !== 'ERR_DLOPEN_FAILED') throw error;
    throw new UserError(
      `cannot load the tracer from ${tmpdir()}: ${systemReason(error)}`,
      'set TMPDIR to a folder that may be written and is not mounted with noexec',
    );
  } finally {
    if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
  }
}

function loadAndCheck(): Addon {
  const addon = load();
  addon.hiddenCalls = findHiddenCalls(addon);
  if (addon.hiddenCalls.length > 0) process.stderr.write(warningAbout(addon.hiddenCalls));
  return addon;
}

/** The addon that stops and resumes Linux programs. It is compiled at its first use on a machine. */
export function tracer(): Addon {
  requireLinux();
  loaded ??= loadAndCheck();
  collectGarbageEarly();
  loaded.turnMsMax = turnSeconds() * 1_000;
  return loaded;
}
