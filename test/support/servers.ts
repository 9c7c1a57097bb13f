import { beforeEach } from 'vitest';
import { findBinary, type Wanted } from '../../src/programs/toolchain/binaries.ts';
import type { ServerPart } from '../../src/system/definition/servers.ts';
import { missing, needsPrograms, skipBecause } from './programs.ts';

/**
 * Skips the file's tests, with the reason, where a real server cannot run. `.ci/run` sets the variable that makes them fail
 * instead, for the servers that Debian has.
 */
export function skipWithout(server: Wanted): void {
  let reason = process.platform === 'linux' ? '' : `${server.title} is simulated only on Linux`;
  try {
    findBinary(server);
  } catch (error) {
    reason ||= Object(error).problem;
    missing.add(server.names[0]!);
  }
  if (reason !== '') beforeEach(({ skip }) => (server.packages.apt ? skipBecause(reason) : skip(reason)));
  needsPrograms('cc');
}

/** Starting a server costs more than most tests, so the systems of a file share one. */
export function sharedServer(part: ServerPart): ServerPart {
  let prepared: ReturnType<typeof part.prepare> | undefined;
  return { ...part, prepare: (...args) => (prepared ??= part.prepare(...args)) };
}
