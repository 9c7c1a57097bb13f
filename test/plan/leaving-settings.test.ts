/** A caller that masks nothing must not be able to print or write the value of a setting. */
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { bundleText, checksumOf } from '../../src/campaign/storage/bundle-form.ts';
import { printable } from '../../src/cli/terminal/output.ts';
import { packedJson } from '../../src/plan/input/packed-json.ts';
import { declareFile } from '../../src/plan/secrets/files.ts';
import { leaving, leavingJson } from '../../src/plan/secrets/leaving.ts';
import { declarePublic, forgetSecrets } from '../../src/plan/secrets/masking.ts';
import { forgetFileValues } from '../../src/plan/secrets/quotes.ts';
import { samplePlan } from '../support/sample-plan.ts';

const VALUE = 'SITE-7K2Q-X9L4-MW8R';
const NAME = 'orders-journal-cluster';
const SAID = `the licence ${VALUE} is in use`;
const json = JSON.stringify({ said: SAID });

beforeEach(() => {
  declarePublic([NAME]);
  declareFile('/app/store.conf', Buffer.from(`licence = ${VALUE}\nname = ${NAME}\n`));
});

afterEach(() => {
  forgetSecrets();
  forgetFileValues();
});

it.each<[string, () => string]>([
  ['a text file', () => leaving(`${SAID}\n`)],
  ['JSON', () => JSON.parse(leaving(json)).said],
  ['lines of JSON', () => JSON.parse(leaving(`${json}\n${json}\n`).split('\n')[1]!).said],
  ['XML', () => leaving(`<?xml version="1.0"?><a b="${SAID}">${SAID}</a>`).replace(/&lt;(.*?)&gt;/g, '<$1>')],
  ['the terminal', () => printable(SAID)],
  ['compressed JSON', () => String(gunzipSync(packedJson(json)))],
  ['stored results', () => leavingJson({ said: SAID })],
])('%s has a mask in its place', (_, written) => {
  expect(written()).toMatch(/the licence <secret:store\.conf[\w-]*> is in use/);
  expect(written()).not.toContain('X9L4');
});

it('a bundle keeps its plan and its checksum', () => {
  const plan = samplePlan({ settings: { licence: VALUE } });
  const { checksum, ...content } = JSON.parse(leaving(bundleText({ plan, account: SAID })));
  expect([content.plan, content.account.includes(VALUE), checksum]).toEqual([plan, false, checksumOf(content)]);
});

it('a command keeps the name of the system', () => {
  const command = `npx firedrill replay reports/runs/${NAME}-swarm-1.json`;
  expect(printable(command)).toBe(command);
});
