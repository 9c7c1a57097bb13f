import { rejects } from 'node:assert';
import { test } from 'node:test';
import { explore } from 'firedrill/node';
import { shopWith } from './shop.ts';

test('the bank charges twice', () =>
  rejects(explore(shopWith('./bank.ts')), /charged twice.*bank\.ts:12.*bank\.ts:12/s));

test('the corrected bank does not, whatever breaks', async () => {
  await explore(shopWith('./bank-corrected.ts'));
});
