import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { commitAround, ownCommit } from '../../src/campaign/commit.ts';

it('a package does not take the commit of the project that it is installed in for its own', () => {
  const project = mkdtempSync(join(tmpdir(), 'firedrill-commit-'));
  onTestFinished(() => rmSync(project, { recursive: true }));
  const git = (line: string): string => execFileSync('git', line.split(' '), { cwd: project, encoding: 'utf8' }).trim();
  git('init -q');
  git('-c user.name=a -c user.email=a@example.org commit -q --allow-empty -m first');
  const installed = join(project, 'node_modules/firedrill');
  mkdirSync(installed, { recursive: true });
  const head = { commit: git('rev-parse HEAD'), dirty: false };
  expect(commitAround(installed)).toEqual(head);
  expect(ownCommit(project)).toEqual(head);
  expect(ownCommit(installed).commit).toBe('unknown');
});
