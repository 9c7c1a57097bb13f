import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { defineSystem, replay } from '../../src/library/node.ts';
import { scratch } from '../support/scratch.ts';
import { compiled, IDLE } from './kit.ts';

const root = compiled({ facilities: ['facilities.c'] });
const inC = (name) => ({ command: ['./facilities', name] });
const system = (db, more = {}) => defineSystem({ root, services: { db }, faults: [], durationMs: 100, ...more });
const asClient = (test) => replay(system(IDLE, { clients: { test } }), 1);

it.each(['watches', 'splices', 'datagrams', 'listed'])(
  '%s prints the same on real Linux and in the simulation',
  async (name) => {
    const real = execFileSync(join(root, 'facilities'), [name], { cwd: scratch(), encoding: 'utf8' });
    expect((await asClient(inC(name))).logs('test')).toEqual(real.trimEnd().split('\n'));
  },
);
