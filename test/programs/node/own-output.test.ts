import { closeSync, openSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { noteOwnOutput } from '../../../src/programs/node/loading/own-output.ts';
import { Project } from '../../../src/programs/node/loading/project.ts';
import { scratch } from '../../support/scratch.ts';

afterEach(() => void vi.unstubAllEnvs());

it.runIf(process.platform === 'linux')(
  'a listing lacks the output of a command, but no other file of that name',
  () => {
    vi.stubEnv('FIREDRILL_CACHE', scratch());
    const root = scratch();
    const descriptor = openSync(join(root, 'out.txt'), 'w');
    noteOwnOutput([descriptor]);
    closeSync(descriptor);
    writeFileSync(join(root, 'data.txt'), '');
    expect(new Project(root, []).names('/app')).toEqual(['data.txt']);
    renameSync(join(root, 'data.txt'), join(root, 'out.txt'));
    expect(new Project(root, []).names('/app')).toEqual(['out.txt']);
  },
);
