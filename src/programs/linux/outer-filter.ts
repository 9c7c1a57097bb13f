/**
 * A container may have a seccomp filter of its own. Where that rejects a call or passes it to a supervisor, it wins over firedrill's
 * filter, and the simulation never sees the call. This finds out which calls those are.
 */

import { readFileSync } from 'node:fs';
import { ARGUMENTS, SYSTEM_CALLS } from './calls/table.ts';
import { AF } from './net/addresses.ts';
import { type Addon, ARGUMENTS_OFFSET, GATE, SHARED_AT, TracingForbidden } from './tracing/addon.ts';
import { REGISTER, STOP, Tracee } from './tracing/tracee.ts';

/** No server does without these. Programs may never make the others, or have a fallback. */
// biome-ignore format: a table
const ESSENTIAL = new Set([
  'openat', 'read', 'write', 'fsync', 'fdatasync', 'clone', 'futex', 'socket', 'bind', 'listen', 'accept4', 'connect',
]);
const CLONE_THREAD = 0x1_0000;
/** Filters look at these arguments. All others are -1, so that a call fails even if a supervisor lets Linux carry it out. */
const FIRST_ARGUMENTS: Readonly<Record<string, number>> = { clone: CLONE_THREAD, socket: AF.INET, socketpair: AF.UNIX };
const REMEDY =
  'start a container with --security-opt seccomp=unconfined, or allow these calls in its profile; in WSL 2 set networkingMode=nat in .wslconfig';

const problemOf = (names: readonly string[]): string =>
  `a seccomp filter of this container or system takes away ${names.join(', ')}`;

function blocked(names: readonly string[]): TracingForbidden {
  return new TracingForbidden(`Linux programs cannot run here, because ${problemOf(names)}`, REMEDY);
}

function startProbe(addon: Addon): Tracee {
  const probe = Tracee.spawn(addon);
  const { memory } = probe;
  const rsp = probe.get(REGISTER.rsp);
  if (memory.peek(rsp, 8).length === 8 && memory.tryWrite(rsp, Buffer.alloc(8))) return probe;
  probe.end();
  throw blocked(['process_vm_readv or process_vm_writev']);
}

function stopsAtCall(probe: Tracee, number: number, name: string): boolean {
  probe.addon.shared.set(GATE, ARGUMENTS_OFFSET);
  probe.set(REGISTER.rip, SHARED_AT + ARGUMENTS_OFFSET);
  probe.set(REGISTER.rax, number);
  for (const register of ARGUMENTS) probe.set(register, -1);
  probe.set(REGISTER.rdi, FIRST_ARGUMENTS[name] ?? -1);
  let stop = probe.resume();
  while (stop === STOP.spins) stop = probe.resume();
  return stop === STOP.atCall;
}

/** The calls that do not reach the simulation. Throws if no program could run without them. */
export function findHiddenCalls(addon: Addon): string[] {
  const hasFilter = /^Seccomp:\s*2/m.test(readFileSync('/proc/self/status', 'utf8'));
  const hidden: string[] = [];
  // Tracing may be forbidden without a filter too.
  let probe = startProbe(addon);
  for (const [number, { name, kinds }] of hasFilter ? SYSTEM_CALLS : []) {
    // clone3 is not simulated, but glibc tries it for every thread, and that enters the hash.
    if ((kinds === '' && name !== 'clone3') || stopsAtCall(probe, number, name)) continue;
    hidden.push(name);
    // The filter may have killed it.
    probe.end();
    probe = startProbe(addon);
  }
  probe.end();
  if (hidden.some((name) => ESSENTIAL.has(name))) throw blocked(hidden);
  return hidden;
}

export function warningAbout(hidden: readonly string[]): string {
  const effect =
    'A program that uses one of these fails or falls back, and its runs differ from those on other machines';
  return `firedrill: ${problemOf(hidden)}. ${effect}.\n  remedy: ${REMEDY}\n`;
}
