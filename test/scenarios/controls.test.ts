// @module-tag rare

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { withoutFaultsNamed } from '../../src/faults/dropping.ts';
import { classText } from '../../src/report/class-words.ts';
import { classify, classOf } from '../../src/scenarios/controls/classify.ts';
import { procedureOf } from '../../src/scenarios/controls/procedure.ts';
import { toPlan } from '../../src/scenarios/format/expand.ts';
import { ownScenarios } from '../../src/scenarios/selection/own-scenarios.ts';
import { storedClasses } from '../../src/scenarios/selection/stored-controls.ts';
import { firedrill } from '../support/firedrill.ts';
import { scratch } from '../support/scratch.ts';
import { crash, runPlans, smallScenario, smallText } from './small-scenario.ts';

const restart = (node: string) => ({ id: `restart-${node}`, on: node, run: 'systemctl restart raftkv' });
const fails = (property: string) => ({ property, adversary: [], seeds: 'every' });
const OOM = { label: 'second', fault: 'process.crash', on: { mark: 'operator:look' }, target: [0] };

/** One small scenario for each class. In all but one of them node3 is dead, and the literal variant does something about it. */
const CASES = {
  harmful: {
    literal: { resolve: [{ id: 'date', run: 'date' }, restart('node2')], fails: fails('INV-MARGIN') },
    shown: { steps: ['restart-node2'], faults: [], guards: [] },
  },
  'harmful with a second fault': {
    literal: {
      inject: [crash, OOM],
      resolve: [restart('node3'), { id: 'wait', run: 'sleep 10' }, restart('node2')],
      fails: fails('INV-MARGIN'),
    },
    shown: { faults: ['second'], guards: [] },
  },
  ineffective: {
    literal: { resolve: [{ id: 'nothing', run: 'true' }], fails: fails('INV-RECOVERS') },
    shown: { steps: [], faults: [], guards: [] },
  },
  misleading: {
    literal: {
      properties: ['INV-OBS'],
      resolve: [{ id: 'check', run: 'report healthy node1 node2 node3' }],
      fails: fails('INV-OBS'),
    },
    shown: { faults: [], guards: [] },
  },
  'product defect': {
    literal: {
      guards_off: ['numeric-status', 'validate-command'],
      resolve: [
        { id: 'validate', on: 'node3', run: 'raftkv --config /etc/raftkv/config.yaml --validate' },
        restart('node3'),
      ],
      fails: fails('INV-STEP-AS-EXPECTED'),
    },
    shown: { at: 'validate', guards: ['validate-command'] },
  },
};

async function classified(literal: object, run = runPlans) {
  const scenario = smallScenario({ variants: { safe: {}, literal } });
  const [failed] = await runPlans([toPlan(scenario, 'literal', 1)]);
  return classify(failed!, run, toPlan(scenario, 'safe', 1));
}

describe.each(Object.entries(CASES))('a literal variant that is %s', (name, { literal, shown }) => {
  it('gets that class from its controls, and has none if one of them is missing', async () => {
    let runs = 0;
    const found = await classified(literal, (plans) => {
      runs += plans.length;
      return runPlans(plans);
    });
    expect(found, classText(found)).toMatchObject({ class: name, property: literal.fails.property, ...shown });
    expect(runs).toBe(found.controls.filter(({ names }) => names.length > 0).length);
    for (const skipped of ['without steps', 'without faults', 'with guards']) {
      const rest = found.controls.filter(({ change }) => change !== skipped);
      expect(classOf(found.property, rest), skipped).toBe('unclassified');
    }
  });
});

it('the incident is the fault that pages, even if another one came first', async () => {
  const earlier = { label: 'earlier', fault: 'net.partition', at: '8s', target: [0], params: { shape: 'isolate-one' } };
  const found = await classified({
    inject: [earlier, { ...crash, on: undefined, at: '10s' }],
    operator: { after_alert: ['ServiceDown'], reaction: '20s' },
    resolve: [restart('node3'), { id: 'wait', run: 'sleep 15' }, restart('node2')],
    fails: fails('INV-MARGIN'),
  });
  expect(found).toMatchObject({ class: 'harmful with a second fault', faults: ['earlier'] });
});

it('a failure is no product defect if the run still fails with the guard on', async () => {
  const { literal } = CASES['product defect'];
  const found = await classified({ ...literal, resolve: literal.resolve.slice(0, 1) });
  expect(found).toMatchObject({ class: 'ineffective', guards: ['validate-command'] });
  expect(classText(found)).toContain('with all guards on the run fails by INV-RECOVERS');
});

it('a failure is no product defect if the safe variant passes with the same guards off', async () => {
  const { literal } = CASES['product defect'];
  const scenario = smallScenario({ variants: { safe: { guards_off: literal.guards_off }, literal } });
  const [failed] = await runPlans([toPlan(scenario, 'literal', 1)]);
  expect((await classify(failed!, runPlans, toPlan(scenario, 'safe', 1))).class).toBe('ineffective');
});

it('steps that do not repair, and break something else later, are harmful', async () => {
  const later = { id: 'later', on: 'node2', run: '(sleep 150; systemctl restart raftkv) &' };
  const found = await classified({
    signals: { rules: ['ServiceDown'], must_fire: [{ id: 'ServiceDown', within: '4m' }] },
    resolve: [later],
    fails: fails('INV-RECOVERS'),
  });
  expect(found).toMatchObject({ class: 'harmful', worse: ['INV-MARGIN'] });
});

it('a control that is lost gives no class', async () => {
  const lost: typeof runPlans = async (plans) =>
    (await runPlans(plans)).map((result) => ({ ...result, findings: [], reason: 'crashed' as const }));
  expect((await classified(CASES.harmful.literal, lost)).class).toBe('unclassified');
});

it('a fault that waited for a removed one still comes', async () => {
  const second = { ...OOM, on: { mark: 'fault:process.crash', after: '2s' } };
  const plan = toPlan(smallScenario({ inject: [crash, second] }), 'safe', 1);
  const [result] = await runPlans([withoutFaultsNamed(plan, [crash.label])]);
  expect(result!.faultsFired).toEqual(['second']);
});

it('a safe variant says whose steps it follows, and whether it uses mend', () => {
  expect(procedureOf(smallScenario())).toEqual({ follows: 'text', repair: 'commands' });
  const resolve = [{ id: 'repair', run: 'escalate --to somebody; mend crash' }];
  expect(procedureOf(smallScenario({ resolve, variants: { safe: {}, literal: CASES.harmful.literal } }))).toEqual({
    follows: 'correction',
    repair: 'mend',
  });
  expect(procedureOf(smallScenario({ resolve: [{ id: 'say', run: 'echo we mend it' }] })).repair).toBe('commands');
});

it('every shipped literal variant has stored controls that fit it, and a changed one has none', {
  tags: ['end-to-end'],
}, () => {
  const source = ownScenarios();
  const stored = storedClasses();
  const ids = source.list().flatMap(({ id, variants }) => (variants.includes('literal') ? [id] : []));
  const missing = ids.filter((id) => stored((seed) => source.plan(id, 'literal', seed)) === undefined);
  expect(missing, 'npm run build && node scripts/generate/controls.mjs').toEqual([]);
  expect(stored((seed) => ({ ...source.plan(ids[0]!, 'literal', seed), guardsOff: ['another'] }))).toBeUndefined();
});

it('run prints one screen for many scenarios, counts twins once, and writes every run with --table', async () => {
  const folder = scratch();
  const ids = Array.from({ length: 21 }, (_, index) => `small-${index}`);
  for (const [index, id] of ids.entries()) {
    const printed = 'date\nsystemctl restart raftkv';
    const grounds = { symptoms: 'none', printed, observers: ['look'], cites: ['the source'] };
    const doubtful = { ...CASES.harmful.literal, instruction: 'step 2' };
    const literal = [{ literal: { ...CASES.harmful.literal, grounds } }, { literal: doubtful }][index >> 1] ?? {};
    writeFileSync(join(folder, `${id}.yaml`), smallText({ id, variants: { safe: {}, ...literal } }));
  }
  const line = ['run', '--scenarios', folder, '--jobs', '1', '--reports', join(folder, 'reports')];
  const { code, out, err } = await firedrill(...line);
  expect(code).toBe(0);
  expect(`${err}${out}`.split('\n').length).toBeLessThanOrEqual(30);
  expect(out).toMatch(/^firedrill ran 21 scenarios/m);
  expect(out).toMatch(/^raftkv +a key-value store on Raft +21 of 21 +1$/m);
  expect(out.replace(/\s+/g, ' ')).toContain('Not counted as runbook errors: 2 failures');
  expect(out.replace(/npx firedrill .*/g, '')).not.toMatch(/INV-|\bmend\b|literal|\bfailed\b/);
  expect(out).toContain('small-0.yaml --variant literal --seed 1');
  expect(out).toContain('HTML report');
  expect((await firedrill(...line, '--table', '--variant', 'safe')).out).toContain('small-20');
}, 60_000);
