import { expect, it } from 'vitest';
import { accepts, failuresOf } from '../../../src/campaign/known-failures/failure-key.ts';
import { defineSystem, explore } from '../../../src/library/node.ts';

const file = (name: string) => new URL(`../../fixtures/races/${name}`, import.meta.url);

it('reports a lost token once, on the table that lacks it, with valid SQL', async () => {
  const system = defineSystem({
    services: { api: { entry: file('invitation.js') } },
    journeys: [file('invitation.http')],
  });
  const { failures } = await explore(system, { only: 'races', reports: false, corpus: false }).catch((error) => error);
  expect(failures.map(({ failure }) => failure)).toEqual(['POST /accept races on invitations']);
  expect(failures[0].message.match(/(?<= B +)[A-Z]{6}/g)).toEqual(['SELECT', 'UPDATE', 'UPDATE']);
  expect(failures[0].message).toContain('SELECT 1 FROM invitations WHERE token IS NULL');
  expect(failures[0].message).toContain("UPDATE accounts SET name = 'O''Hara'");
});

it.each([
  ['invitations', true],
  ['accounts', true],
  ['orders', false],
])('keeps a renamed race accepted only under its own names: %s', (table, expected) => {
  const findings = [
    { property: 'INV-NO-RACE', site: 'races on invitations', args: { formerSite: 'races on accounts' } },
  ];
  const [failure] = failuresOf({ id: 'app', hosts: () => [] }, { plan: { scenario: 'app' }, findings });
  expect(accepts({ scenario: 'app', signature: `INV-NO-RACE @ races on ${table}` }, failure)).toBe(expected);
});
