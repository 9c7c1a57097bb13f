// Writes src/platform/shell/programs/real-options.ts from the --help of this machine's tools. Run it on Debian 12, with Node 26.
// A tool that is not installed keeps its row.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { REAL_OPTIONS } from '../../src/platform/shell/programs/real-options.ts';
import { PROGRAMS } from '../../src/platform/shell/programs/table.ts';

/** They read their options as the others do, behind a wrapper or in src/scenarios/operator. */
const FURTHER = ['crontab', 'env', 'rsync', 'scp', 'seq', 'ssh', 'tail', 'tar'];
const names = [...PROGRAMS].filter(([, program]) => program.lacking !== undefined).map(([name]) => name);
const rows = new Map(REAL_OPTIONS);
for (const name of [...names, ...FURTHER].filter((each) => !['less', 'more', 'zgrep'].includes(each))) {
  const { stdout, stderr, error } = spawnSync(name, ['--help'], { encoding: 'utf8', input: '' });
  if (error !== undefined) continue;
  const all = (pattern) => [...(stdout + stderr).matchAll(pattern)].map((found) => found[1]);
  const letters = new Set([...all(/[\s[|,]-(\w)\b/g), ...all(/\[-(\w+)\]/g)].join(''));
  const long = new Set(all(/[\s[|,]--(?!help|version\b(?!-))([a-z][\w-]+)/g));
  rows.set(name, [[...letters].sort().join(''), ...[...long].sort()].join(' '));
}
const lines = [...rows].filter(([, text]) => text !== '').map(([name, text]) => `  ['${name}', '${text}'],\n`);
writeFileSync(
  new URL('../../src/platform/shell/programs/real-options.ts', import.meta.url),
  `/** The options of Debian 12's tools: a word of letters, then long names. Written by scripts/compare/record-options.mjs. */
// biome-ignore format: one row for each tool
export const REAL_OPTIONS: ReadonlyMap<string, string> = new Map([
${lines.sort().join('')}]);
`,
);
