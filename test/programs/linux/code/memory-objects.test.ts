import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { runSeed, systemOf } from '../../../../src/commands/explore/seeds.ts';
import { defineSystem, type NodeState } from '../../../../src/library/node.ts';
import { definitionOf } from '../../../fixtures/linux/etcd-raft/definition.mjs';
import { endings } from '../../../replicated/runs.ts';
import { firedrillIn } from '../../../support/firedrill.ts';
import { program } from '../../../support/programs.ts';
import { REPETITION, sweep } from '../../../support/sweep.ts';
import { userProject } from '../../../support/user-project.ts';
import { compiled } from '../kit.ts';
import { FIXTURES } from './kit.ts';

const root = compiled({});

it.each(sweep(['-O2 -g -gz'], ['-O2 -g -gz', '-O0 -gdwarf-4 -no-pie', '-O2 -g -flto']))(
  'reads an object of C++ with %s',
  async (flags) => {
    const binary = `./replica${flags.replaceAll(' ', '')}`;
    execFileSync(program('g++'), [...flags.split(' '), '-o', binary, join(FIXTURES, 'c/replica.cpp')], { cwd: root });
    const memory = {
      of: 'Replica::run',
      until: 'Replica::~Replica',
      role: 'role',
      roles: { 1: 'follower', 4: 'leader' },
      term: 'term',
      commit_number: 'shared.committed',
      op_number: ['log.first', 'log.first + log.counts[2] - 1'],
    };
    const seen: NodeState[] = [];
    const read = (state: NodeState) => seen[seen.push(state) - 1];
    const run = async (state: object | undefined, ...words: string[]) => {
      const services = { n1: { command: [binary, ...words] } };
      const defined = defineSystem({ root, services, state, faults: [], durationMs: 500 } as never);
      return (await runSeed(await systemOf(defined), 1, false)).result;
    };
    expect(await run({ memory, read })).toMatchObject({
      verdict: 'passed',
      traceHash: (await run(undefined)).traceHash,
    });
    expect(seen.slice(0, 2)).toEqual(
      [6, 7].map((term) => ({ role: 'leader', term, commit_number: 11, op_number: 12 })),
    );
    await expect(run({ memory }, 'both')).rejects.toThrow('Replica::run was called on a second object');
    await expect(run({ memory: { ...memory, term: 'log.flag' } })).rejects.toThrow('flag is a bit field');
  },
);

describe('real stores', { ...REPETITION, timeout: 900_000 }, () => {
  function project(source: string, build: string): string {
    const cwd = userProject();
    cpSync(join(FIXTURES, source), cwd, { recursive: true });
    execFileSync('sh', ['-c', build], { cwd, stdio: 'pipe' });
    vi.stubEnv('STATE', 'memory');
    onTestFinished(() => void vi.unstubAllEnvs());
    return cwd;
  }

  it("the preset for etcd's raft finds a vote that is not saved", async () => {
    const root = project('etcd-raft', `${program('go')} build -buildvcs=false -o server`);
    expect(await endings(defineSystem(definitionOf({ root })), 2)).toEqual(['passed']);
    expect(await endings(defineSystem(definitionOf({ root, bug: 'vote-not-saved' })), 1)).toEqual([
      'a restart keeps the vote',
    ]);
  });

  it('a vote that leaves the Raft store before its sync is named as the cause', () => {
    const cwd = project('regressions', 'sh firedrill.build.sh');
    vi.stubEnv('BUG', 'vote-sent-before-sync');
    const { out } = firedrillIn(
      cwd,
      'run',
      'witnesses/w-vote-sent-before-sync.yaml',
      '--seed',
      '1',
      '--jobs',
      '1',
      '--verbose',
    );
    expect(out).toMatch(/sent a message in term \d+ at .* after a restart/s);
  });

  it('the preset for hashicorp/raft finds the leader', () => {
    const cwd = project('../../../examples/go-store', `${program('go')} build -buildvcs=false -o bin/ ./cmd/...`);
    const states: NodeState[] = Object.values(JSON.parse(firedrillIn(cwd, 'boot', '--json').out).states);
    expect(states.map(({ role }) => role).sort()).toEqual(['follower', 'follower', 'leader']);
    expect(states.find(({ role }) => role === 'leader')!.commit_number).toBeGreaterThan(1);
  });
});
