// @module-tag rare

import { describe, expect, it } from 'vitest';
import { systemOf } from '../../../src/commands/explore/seeds.ts';
import {
  defineSystem,
  explore,
  type OutsideRequest,
  replay,
  type SystemDefinition,
} from '../../../src/library/node.ts';
import { runOn } from '../../../src/system/prepare/system.ts';

const fixture = (name: string) => new URL(`../../fixtures/outside/${name}.ts`, import.meta.url);
const CHARGES = 'https://api.bank.com/v1/charges';
const system = (args: string[], more: Partial<SystemDefinition> = {}) =>
  defineSystem({
    services: { idle: fixture('handlers') },
    clients: { shop: { entry: fixture('shop'), args } },
    outside: { 'api.bank.com': fixture('bank') },
    faults: [],
    ...more,
  });
const chargedOnce: SystemDefinition['atEnd'] = ({ logs, fail }) => {
  if (logs('api.bank.com').length > 1) fail('charged twice');
};

async function struck(fault: `outside.${string}`) {
  let requests: readonly OutsideRequest[] = [];
  const strikes = [{ fault, host: 'api.bank.com', atMs: 0 }];
  const atEnd: SystemDefinition['atEnd'] = (outcome) => {
    requests = outcome.requests('api.bank.com');
  };
  const { logs, story } = await replay(system([CHARGES], { strikes, atEnd }), 1);
  return { attempts: logs('shop'), requests, story };
}

describe('an outside API', () => {
  it.each([
    ['outside.429', /^429/, false],
    ['outside.500', /^500/, false],
    ['outside.500-after', /^500/, true],
    ['outside.reset-after', /^TypeError/, true],
    ['outside.silence-after', /^TimeoutError/, true],
    ['outside.slow', /^TimeoutError/, true],
    ['outside.slow-before', /^TimeoutError/, true],
  ] as const)('%s: the client sees %s, and the effect is %s', async (fault, seen, hasEffect) => {
    const { attempts, requests } = await struck(fault);
    expect(attempts[0]).toMatch(seen);
    expect(requests).toHaveLength(hasEffect ? attempts.length : 1);
    expect(requests.filter((each) => each.fault === fault)).toHaveLength(hasEffect ? attempts.length - 1 : 0);
  });

  it.each([{ times: 2 }, { times: 1, retries: 1 }])('hits as many requests as %o says', async (params) => {
    const strikes = [{ fault: 'outside.500', host: 'api.bank.com', atMs: 0 }] as const;
    const defined = system([CHARGES], { strikes });
    const prepared = await systemOf(defined);
    const plan = prepared.draw(1);
    const faults = plan.faults.map((fault) => ({ ...fault, params }));
    const { subject } = await runOn(prepared, { ...plan, faults }, { recording: false });
    expect(subject.view.logs('shop').map((line) => line.slice(0, 3))).toEqual(['500', '500', '201']);
  });

  it('shows atEnd and the trace what took effect', async () => {
    const { requests, story } = await struck('outside.reset-after');
    expect(requests[0]).toMatchObject({
      method: 'POST',
      url: CHARGES,
      path: '/v1/charges',
      body: 'order-1',
      client: 'shop',
      response: { status: 201, body: '{"id":1}' },
    });
    expect(story).not.toMatch(/firedrill|undefined/);
    expect(story).toContain('shop: POST /v1/charges order-1 -> 201, but the connection is reset');
  });

  it('has its faults generated, and is never crashed by the general ones', async () => {
    const more = { faults: undefined, atEnd: chargedOnce } as unknown as SystemDefinition;
    await expect(explore(system([CHARGES], more), { seeds: 20 })).rejects.toThrow(/charged twice.*outside\./s);
    expect(await explore(system([CHARGES, 'key-1'], more), { seeds: 30 })).toMatchObject({
      passed: expect.any(Number),
    });
  });

  it('keeps its faults if the list names none of them', async () => {
    const more = { faults: ['process.pause'], atEnd: chargedOnce } as unknown as SystemDefinition;
    await expect(explore(system([CHARGES], more), { seeds: 20, shrinkRuns: 0 })).rejects.toThrow(/outside\./);
  });

  it('takes a list of MSW handlers, and further ports', async () => {
    const outside = { 'api.bank.com': { entry: fixture('handlers'), ports: [8080] } };
    expect((await replay(system(['http://api.bank.com:8080/second'], { outside }), 1)).logs('shop')).toEqual([
      '201 two',
    ]);
  });

  it('fails the run when its handler throws', async () => {
    expect((await replay(system(['http://api.bank.com/broken']), 1)).reason).toMatch(
      /bank.ts:6.*the stand-in has a bug/,
    );
  });

  it('says which line to add for a name that it does not know', async () => {
    await expect(replay(system(['https://api.mail.com/send']), 1)).rejects.toMatchObject({
      remedy: expect.stringContaining("outside: { 'api.mail.com': new URL('./mail.ts', import.meta.url) },"),
    });
  });

  it.each([
    [['http://api.bank.com/refunds'], {}, 'no handler answers POST http://api.bank.com/refunds from shop'],
    [[CHARGES], { outside: { 'api.bank.com': () => {} } }, 'outside.api.bank.com: expected a file'],
    [[CHARGES], { outside: { shop: fixture('bank') } }, 'two hosts are called shop'],
    [[CHARGES], { outside: { 'api.bank.com': fixture('../redis/wire') } }, 'its file exports no handler'],
    [
      [CHARGES],
      { atEnd: ({ requests }: { requests(host: string): unknown }) => void requests('bank') },
      'name one of api.bank.com',
    ],
  ])('reports an error in its use (%#)', async (args, more, message) => {
    await expect(replay(system(args, more as Partial<SystemDefinition>), 1)).rejects.toThrow(message);
  });
});
