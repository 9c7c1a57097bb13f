// @module-tag own-process
// FIREDRILL_NODES names further executables of Node, with colons between them, on which the same cases run.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { LASTING, meet, PASSING } from '../../fixtures/linux/traps/hazards.mjs';
import { scratch } from '../../support/scratch.ts';
import { compiled } from './kit.ts';

const HAZARDS = join(import.meta.dirname, '../../fixtures/linux/traps/hazards.mjs');
const NODES = [process.execPath, ...(process.env.FIREDRILL_NODES?.split(':') ?? [])];
const built = compiled({
  'probe.so': ['../traps/probe.c', '-shared', '-fPIC'],
  'no-handlers.so': ['../traps/no-handlers.c', '-shared', '-fPIC'],
});
const probe = join(built, 'probe.so');
const hasCpuidFault = process.platform === 'linux' && readFileSync('/proc/cpuinfo', 'utf8').includes(' cpuid_fault');

it.each(Object.keys(PASSING))('inside vitest, the shared traps bear %s', (name) => meet(name, probe, hasCpuidFault));

describe.each(NODES)('in %s', (node) => {
  function run(names, flags = [], env = {}) {
    const cwd = scratch({
      'case.mjs': `import { meet } from ${JSON.stringify(HAZARDS)};
        for (const name of ${JSON.stringify(names)}) await meet(name, ${JSON.stringify(probe)}, ${hasCpuidFault});`,
    });
    const options = { cwd, env: { ...process.env, ...env }, encoding: 'utf8' };
    const { status, signal, stdout, stderr } = spawnSync(node, [...flags, 'case.mjs'], options);
    return signal ?? (status === 0 ? 'passed' : stdout + stderr);
  }

  it('they bear the same under node --test', () => {
    expect(run(Object.keys(PASSING), ['--test'])).toBe('passed');
  });

  it('they bear --cpu-prof', () => {
    expect(run(['a profiler', 'children', 'threads'], ['--cpu-prof'])).toBe('passed');
  });

  it.each(Object.keys(LASTING))('they are given up for %s', (name) => {
    expect(run([name])).toBe('passed');
  });

  it('they bear a Node that starts its children without the handlers of fork', () => {
    expect(run(['children', 'threads'], [], { LD_PRELOAD: join(built, 'no-handlers.so') })).toBe('passed');
  });

  it('they can be turned off', () => {
    expect(run(['no sharing'], [], { FIREDRILL_SHARE_TRAPS: '0' })).toBe('passed');
  });

  it.each([[[]], [['--disable-wasm-trap-handler']]])('a real fault still ends Node, with the flags %j', (flags) => {
    expect(run(['a crash'], flags)).toBe('SIGSEGV');
  });
});
