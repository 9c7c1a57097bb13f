/** The entry of one step of `git bisect run`, in a clone of firedrill or in a user's repository. */

import { readFileSync } from 'node:fs';
import { terminalText } from '../../../plan/publishing/text.ts';
import { STEP } from './bisect.ts';
import { type BisectStep, replayCommit } from './replay.ts';
import type { UsersStep } from './users-step.ts';

// Node would exit with 1, which git takes for a bad commit.
process.on('uncaughtException', (error) => {
  console.error(terminalText(`bisect: this commit is skipped after an error of firedrill itself: ${error.stack}`));
  process.exit(STEP.skip);
});

const step: BisectStep | UsersStep = JSON.parse(readFileSync(process.argv[2]!, 'utf8'));
const tree = process.cwd();
process.exit(
  'project' in step ? await (await import('./users-step.ts')).searchCommit(tree, step) : replayCommit(tree, step),
);
