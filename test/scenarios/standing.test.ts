import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { findingsPage } from '../../scripts/generate/findings.mjs';
import { classify } from '../../src/scenarios/controls/classify.ts';
import { judge, wordsOf } from '../../src/scenarios/controls/standing.ts';
import { toPlan } from '../../src/scenarios/format/expand.ts';
import { ownScenarios } from '../../src/scenarios/selection/own-scenarios.ts';
import { storedClasses } from '../../src/scenarios/selection/stored-controls.ts';
import { crash, runPlans, smallScenario } from './small-scenario.ts';

const GROUNDS = {
  symptoms: 'a node is down',
  checks: [{ step: 'look', match: ['DOWN'] }],
  printed: '# Restart it.\nsystemctl restart \\\n  SERVICE',
  names: { SERVICE: 'raftkv' },
  observers: ['look'],
  cites: ['the source'],
};
const restart = { id: 'restart', on: 'node2', run: 'systemctl restart raftkv' };

/** node3 is dead, and the document has the operator restart node2. */
async function judged(grounds: object, changes: object = {}) {
  const literal = {
    diagnose: [{ id: 'look', run: 'curl -s node3:8080/health || echo DOWN' }],
    resolve: [restart],
    fails: { property: 'INV-MARGIN', adversary: [], seeds: 'every' },
    grounds: { ...GROUNDS, ...grounds },
    ...changes,
  };
  const scenario = smallScenario({ variants: { literal } });
  const [failed] = await runPlans([toPlan(scenario, 'literal', 1)]);
  const { standing, reasons } = judge(scenario.variants.literal!.grounds!, failed!, await classify(failed!, runPlans));
  return [standing, ...reasons].join(' ');
}

describe('the standing', () => {
  const date = { id: 'date', run: 'date' };
  const paged = { operator: { after_alert: ['ServiceDown'] } };
  const timed = { label: 'timed', fault: 'net.partition', on: { mark: 'operator:look' }, target: [0] };
  it.each([
    ['meets all conditions', {}, {}, /^finding$/],
    ['is called by its alert', { checks: undefined }, paged, /^finding$/],
    ['is planned work', { symptoms: 'none', checks: undefined }, {}, /^finding$/],
    ['has no check', { checks: undefined }, {}, /^operator-error .*no check/],
    ['lacks its symptom', { checks: [{ step: 'look', match: ['ALL DOWN'] }] }, {}, /^operator-error .*"ALL DOWN"/],
    ['begins before its alert', { checks: [{ alert: 'ServiceDown' }] }, {}, /^operator-error .*does not fire/],
    ['adds a step', {}, { resolve: [date, restart] }, /^operator-error .*the scenario has "date/],
    ['leaves a step out', { printed: 'systemctl restart raftkv; sync' }, {}, /^operator-error .*has "sync"/],
    [
      'calls the harmful step an observer',
      { printed: 'date', observers: ['look', 'restart'] },
      { resolve: [date, restart] },
      /^operator-error .*needs step restart/,
    ],
    ['quotes another rule', { rule: 'ServiceDown', printed: 'up == 1' }, {}, /^operator-error .*has "up == 1"/],
    ['admits a departure', { departs: 'It is node2.' }, {}, /^operator-error .*It is node2/],
    ['quotes no document', { printed: undefined }, {}, /^what-if .*not compared/],
    ['cites nothing', { cites: undefined }, {}, /^what-if .*cites no source/],
    ['assumes something', { assumes: 'It is slow.' }, {}, /^what-if .*It is slow/],
    ['does what the step is for', { purpose: 'It stops it.' }, {}, /^what-if .*stated purpose/],
    ['has a timed fault that it does not need', {}, { inject: [crash, timed] }, /^finding$/],
    [
      'needs a timed fault',
      { symptoms: 'none', checks: undefined },
      { inject: [{ ...crash, on: timed.on }], diagnose: [{ id: 'look', run: 'sleep 5' }] },
      /^what-if The fault crash is timed/,
    ],
  ])('of a variant that %s', async (_, grounds, changes, expected) => {
    expect(await judged(grounds, changes)).toMatch(expected);
  });

  it.each([
    [{ standing: 'finding' }, /standing/],
    [{ checks: [{ step: 'restart' }] }, /restart is not a diagnose step/],
    [{ checks: [{ alert: 'ServiceDwn' }] }, /ServiceDwn is not an alert.*did you mean ServiceDown/],
    [{ observers: ['lok'] }, /lok is not a step/],
  ])('is not computed from the wrong grounds %j', async (grounds, message) => {
    await expect(judged(grounds)).rejects.toThrow(message);
  });
});

it("a user's scenario needs no grounds if an alert calls the operator and all repairs are read from a runbook", async () => {
  const fails = { property: 'INV-MARGIN', adversary: [], seeds: 'every' };
  const literal = { operator: { after_alert: ['ServiceDown'] }, resolve: [restart], fails };
  const [failed] = await runPlans([toPlan(smallScenario({ variants: { literal } }), 'literal', 1)]);
  const found = await classify(failed!, runPlans);
  const standingWith = (places: string[]) => {
    const { plan } = failed!;
    const operator = { ...plan.operator!, steps: plan.operator!.steps.map((step) => ({ ...step, places })) };
    const own = { ...plan, operator, cluster: { ...plan.cluster, operated: true as const } };
    return judge({}, { ...failed!, plan: own }, found).standing;
  };
  expect([standingWith(['RUNBOOK.md:7']), standingWith([''])]).toEqual(['finding', 'what-if']);
});

const source = ownScenarios();
const shipped = source.list().flatMap(({ id, literal }) => (literal === undefined ? [] : [{ id, ...literal }]));

it('every shipped literal variant states its symptoms and has a stored standing, and a changed one has none', () => {
  const stored = storedClasses();
  for (const { id, grounds = {} } of shipped) {
    const planOf = (seed: number) => source.plan(id, 'literal', seed);
    const standing = stored(planOf, grounds)?.standing;
    expect(standing, `${id}: npm run build && node scripts/generate/controls.mjs`).toBeDefined();
    expect(grounds.symptoms, id).toBeDefined();
    if (standing === 'finding') expect([grounds.happens, grounds.correction], id).not.toContain(undefined);
    expect(stored(planOf, { ...grounds, assumes: 'Something else.' })?.standing).toBeUndefined();
  }
});

it('the page of findings is current', () => {
  const page = readFileSync(new URL('../../docs/findings/runbook-errors.md', import.meta.url), 'utf8');
  expect(page, 'node scripts/generate/findings.mjs').toBe(findingsPage());
});

/** The document of each variant that quotes one, and the lines of its section. */
const QUOTED: Record<string, [document: string, ...lines: [from: number, to: number][]]> = {
  'coordinator-crashloop-bad-release': ['003', [31, 63], [74, 77]],
  'dbg-logging-temporary': ['001', [295, 298]],
  'raftkv-alert-high-error-rate': ['004', [96, 97]],
  'raftkv-alert-high-write-latency': ['004', [131, 133]],
  'raftkv-alert-low-cache-hit-rate': ['004', [144, 145]],
  'raftkv-maint-rollback': ['004', [1132, 1145]],
  'raftkv-mon-key-queries': ['004', [230, 234]],
  'raftkv-op-leader-step-down': ['004', [683, 695]],
  'raftkv-restore-single-node': ['004', [360, 391]],
  'redis-memory-pressure': ['003', [233, 264]],
  'redis-memory-pressure-systemd': ['003', [261, 264]],
  'scn3-network': ['000', [290, 290]],
  'upg-rolling-kubernetes': ['000', [617, 651]],
};
const SEEDS = new URL('../../../shared/seeds/', import.meta.url);
const PROSE = /^\s*(\d+\. |[A-Z][a-z]+( |$)|\*\*|```)/;

it('lists the section of every variant that quotes a document', () => {
  const quoting = shipped.filter(({ grounds }) => grounds?.printed !== undefined).map(({ id }) => id);
  expect(quoting.sort()).toEqual(Object.keys(QUOTED));
});

describe.skipIf(!existsSync(SEEDS))('where the documents are at hand', () => {
  it.each(Object.entries(QUOTED))('%s quotes all commands of its section', (id, [document, ...ranges]) => {
    const name = readdirSync(SEEDS).find((each) => each.startsWith(document))!;
    const lines = readFileSync(new URL(name, SEEDS), 'utf8').split('\n');
    const commands = ranges
      .flatMap(([from, to]) => lines.slice(from - 1, to))
      .filter((line) => !PROSE.test(line))
      .map((line) => line.replace(/^- Alert: `(.*)`$/, '$1'));
    expect(wordsOf(shipped.find((each) => each.id === id)!.grounds!.printed!)).toEqual(wordsOf(commands.join('\n')));
  });
});
