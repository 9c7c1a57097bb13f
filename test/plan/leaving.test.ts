import { afterEach, beforeEach, expect, it } from 'vitest';
import { leaving } from '../../src/plan/secrets/leaving.ts';
import { declareSecret, forgetSecrets } from '../../src/plan/secrets/masking.ts';
import { outputFindings } from '../tidy/outputs.ts';
import { parse } from '../tidy/source.ts';

const SECRET = 'xk29vnq81lzp';
beforeEach(() => declareSecret('KEY', SECRET));
afterEach(forgetSecrets);

it('XML stays valid', () => {
  expect(leaving(`<?xml version="1.0"?><a>${SECRET}</a>`)).toContain('<a>&lt;secret:KEY&gt;</a>');
});

it('a plan stays as it is, and the rest of its file does not', () => {
  const plan = { faults: [], seed: 1, cluster: {}, command: `login ${SECRET}` };
  expect(leaving(JSON.stringify(plan))).toBe(JSON.stringify(plan));
  expect(JSON.parse(leaving(JSON.stringify({ plan, note: SECRET })))).toEqual({ plan, note: '<secret:KEY>' });
});

it.each(["import { writeFileSync } from 'node:fs';", "import zlib from 'node:zlib';", 'console.log(1);'])(
  'the tidy test refuses %s',
  (text) => expect(outputFindings(parse('src/cli/leak.ts', text))).toHaveLength(1),
);
