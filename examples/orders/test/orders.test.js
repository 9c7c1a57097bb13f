import { rejects } from 'node:assert/strict';
import { test } from 'node:test';
import { explore } from 'firedrill/node';
import { orders } from './system.js';

const FAILURES = {
  stock: 'the stock is wrong',
  charge: 'an order is charged twice',
  jobs: 'an order is never charged',
};

for (const [bug, failure] of Object.entries(FAILURES)) {
  test(`the bug in ${bug}.js is found`, (context) =>
    rejects(explore(orders(bug)), (error) => {
      context.diagnostic(error.message);
      return error.failure === failure;
    }));
}

test('the fixed service passes', () => explore(orders('')));
