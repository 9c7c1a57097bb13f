// @module-tag rare

import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { POSTGRES } from '../../../src/programs/servers/postgres/install.ts';
import { firedrillIn } from '../../support/firedrill.ts';
import { skipWithout } from '../../support/servers.ts';

skipWithout(POSTGRES);

const ROOT = join(import.meta.dirname, '../../..');
const folder = mkdtempSync(join(tmpdir(), 'firedrill-races-'));
afterAll(() => rmSync(folder, { recursive: true }));

const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
const firedrill = (line: string) => firedrillIn(folder, ...line.split(' '));

for (const name of ['buggy.js', 'buggy.sql']) cpSync(join(ROOT, 'test/fixtures/races', name), join(folder, name));
symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'));
write('package.json', '{ "type": "module" }');
write(
  'likes.http',
  'PUT http://api:3000/tags/news\n\n###\nPOST http://api:3000/posts/1/likes\nContent-Type: application/json\n\n{}\n',
);
write('gate.yaml', 'version: 1\nname: release\nrandom: { seeds: 2 }\nfaults: none\nallow: [vacuous]\n');
write(
  'firedrill.config.js',
  `import { defineSystem, postgres } from '${join(ROOT, 'src/library/node.ts')}';
export default defineSystem({
  services: { db: postgres({ setup: new URL('buggy.sql', import.meta.url) }), api: { entry: 'buggy.js', env: { DATABASE_URL: 'postgres://app@db/postgres' } } },
  journeys: ['likes.http'], faults: [], users: 1,
});`,
);

const SIGNATURE = 'INV-NO-RACE @ POST /posts/1/likes races on posts';

describe('a finding of the search for races', () => {
  let bundle = '';

  it('is stored by fuzz before the seeds, and its report has the requests side by side', () => {
    const { code, out } = firedrill('fuzz --seeds 1..2 --jobs 1 --json');
    const { summary, signatures, races } = JSON.parse(out);
    expect([code, summary.runs, summary.failed, races.findings.length]).toEqual([1, 3, 1, 1]);
    expect(signatures).toMatchObject([{ signature: SIGNATURE, unexpected: true }]);
    bundle = signatures[0].bundle;
    const { explanation } = JSON.parse(firedrill('report reports/campaigns.db --format json').out).signatures[0].detail;
    expect(explanation.comparison).toMatchObject({
      lanes: ['A: POST /posts/1/likes', 'B: POST /posts/1/likes'],
      differences: [{ lines: ['posts.likes (id=1) = 1 instead of 2'] }],
    });
    expect(explanation.steps.map(({ lane }) => lane)).toEqual([0, 1, 1, 0, undefined]);
  });

  it.each(['html', 'junit', 'markdown'])('has the notes beside it in the report as %s', (format) => {
    firedrill(`report reports/campaigns.db --format ${format} --out notes.${format}`);
    const text = readFileSync(join(folder, `notes.${format}`), 'utf8');
    const packed = /id="report"[^>]*>([^<]*)</.exec(text)?.[1];
    const content = packed === undefined ? text : gunzipSync(Buffer.from(packed, 'base64')).toString();
    expect(content).toContain('at once leave correct data, but one fails');
  });

  it('replays with an equal hash in a new process, and shrinks to the requests that it needs', () => {
    const stored = JSON.parse(readFileSync(join(folder, bundle), 'utf8'));
    const replayed = firedrill(`replay --verbose ${bundle}`);
    expect(replayed.out).toContain(stored.expected.hash);
    expect(replayed.out).toContain('Two POST /posts/1/likes at once leave posts.likes (id=1) = 1 instead of 2.');
    expect(replayed.code).toBe(1);
    firedrill(`shrink ${bundle} --out small.json --runs 12`);
    const small = JSON.parse(readFileSync(join(folder, 'small.json'), 'utf8'));
    expect([stored.plan.trial.before.length, small.plan.trial.before.length]).toEqual([1, 0]);
  });

  it('closes the gate until it is accepted, and an edit does not undo that', () => {
    const closed = firedrill('gate --verbose --policy gate.yaml --commit a --jobs 1');
    expect([closed.code, closed.out.includes(SIGNATURE)]).toEqual([1, true]);
    expect(firedrill(`accept ${bundle} --reason approximate`).code).toBe(0);
    write('buggy.js', `// A new first line.\n${readFileSync(join(folder, 'buggy.js'), 'utf8')}`);
    const open = firedrill('gate --policy gate.yaml --commit a --jobs 1 --json');
    expect(JSON.parse(open.out)).toMatchObject({ verdict: 'passed', waived: [{ runs: 1 }], races: [{ writes: 2 }] });
    expect(readFileSync(join(folder, 'reports/gate/junit.xml'), 'utf8')).toContain('Note: two PUT /tags/news at once');
  });
});
