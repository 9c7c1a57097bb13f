import { hash } from 'node:crypto';
import { compareSync, hashSync } from 'bcryptjs';
import { expect, it } from 'vitest';
import { dataOf, merged } from '../../../src/web/record/data.ts';
import type { Material } from '../../../src/web/record/material.ts';
import { mostThatWorks, Secrets } from '../../../src/web/record/secrets.ts';

const SCHEMA = `ALTER TABLE ONLY public.users\n    ADD CONSTRAINT a PRIMARY KEY (id);\n\nCREATE UNIQUE INDEX b ON public.users USING btree (lower(login));\n`;
const users = (...rows: string[]) =>
  dataOf(`COPY public.users (id, login, password, token_hash) FROM stdin;\n${rows.join('\n')}\n\\.\n${SCHEMA}`, '');

const material: Material = {
  env: { NODE_ENV: 'test', JWT_EXPIRES_IN: '15m', DB_USER: 'shop', DB_PASSWORD: 'shop', API_KEY: 'a"b+c-0123456789' },
  args: [],
  schema: '',
  common: new Map(),
  answers: new Map(),
  journeys: [
    {
      name: 'one',
      data: users(`1\tann\t${hashSync('password', 4)}\t${hash('sha256', 'a"b+c-0123456789')}`),
      blocks: [
        {
          ...{ title: '', name: undefined, status: 200, method: 'POST', leavesJar: false },
          url: '/password?q=a%22b%2Bc-0123456789',
          headers: [['content-type', 'application/json']],
          body: '{"password":"password","note":"password","id":{{a.response.body.$.id}}}',
        },
      ],
    },
  ],
};

it('replaces a secret in every encoding, makes its hashes again, and leaves equal words alone', () => {
  const secrets = new Secrets(material).linkDerived();
  const { material: changed, kept } = secrets.hide(new Set(secrets.groups));
  const { blocks, data } = changed.journeys[0]!;
  const [, password] = /"password":"(.*?)"/.exec(String(blocks[0]!.body))!;
  const [, , passwordHash, tokenHash] = data.tables.get('public.users')!.rows[0]!.split('\t');
  expect(kept.size).toBe(0);
  expect(changed.env).toMatchObject({
    NODE_ENV: 'test',
    JWT_EXPIRES_IN: '15m',
    DB_USER: 'shop',
    DB_PASSWORD: expect.stringMatching(/^Dummy/),
  });
  expect(blocks[0]!.url).toBe(`/password?q=${changed.env['API_KEY']}`);
  expect(blocks[0]!.body).toBe(`{"password":"${password}","note":"password","id":{{a.response.body.$.id}}}`);
  expect(password).toMatch(/^Dummy/);
  expect(compareSync(password!, passwordHash!)).toBe(true);
  expect(tokenHash).toBe(hash('sha256', changed.env['API_KEY']!));
});

it('keeps a secret in the encoding of each of its places', () => {
  const { material: changed, kept } = new Secrets(material).hide(new Set());
  expect(changed.journeys[0]!.blocks[0]!.url).toBe('/password?q={{$dotenv API_KEY_2}}');
  expect([kept.get('API_KEY'), kept.get('API_KEY_2')]).toEqual(['a"b+c-0123456789', 'a%22b%2Bc-0123456789']);
});

it('finds the changes that do no harm', async () => {
  const chosen = await mostThatWorks([...'abcdefg'], async (some) => !some.has('b') && !some.has('g'));
  expect([...chosen].sort().join('')).toBe('acdef');
});

it('joins the rows of two scenes unless a unique key forbids it', () => {
  const ann = users('1\tann\tx\tx');
  expect(merged(ann, users('1\tann\ty\ty', '2\tbob\ty\ty'))!.tables.get('public.users')!.rows).toEqual([
    '1\tann\tx\tx',
    '2\tbob\ty\ty',
  ]);
  expect(merged(ann, users('2\tann\ty\ty'))).toBeUndefined();
});
