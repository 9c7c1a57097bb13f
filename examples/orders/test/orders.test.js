import { deepEqual, rejects } from 'node:assert/strict';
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

// No invariant and no client: the journey is enough.
const fromJourney = { clients: {}, atEnd: undefined, journeys: [new URL('./orders.http', import.meta.url)] };

test('the search for races finds all three bugs', () =>
  rejects(explore(orders('stock,charge,jobs', fromJourney), { only: 'races' }), ({ failures }) => {
    deepEqual(
      failures.map(({ failure }) => failure),
      [
        'PUT /orders/{{guid}} races on products',
        'PUT /orders/{{guid}} is left half done',
        'the background work of PUT /orders/{{guid}} repeats POST api.stripe.com/v1/payment_intents',
      ],
    );
    return true;
  }));

test('the search for races finds nothing in the fixed service', () =>
  explore(orders('', fromJourney), { only: 'races' }));
