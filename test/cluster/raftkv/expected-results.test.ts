import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { DEFECTS, PROFILES } from '../../../src/cluster/raftkv/guards.ts';
import { systemOf } from '../../../src/cluster/registry/registry.ts';
import { begin } from '../../../src/engine/run.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import { toPlan } from '../../../src/scenarios/format/expand.ts';
import type { Scenario } from '../../../src/scenarios/format/schema.ts';
import { runScenario } from '../../../src/scenarios/running/scenario-run.ts';
import { everyNth } from '../../support/sweep.ts';
import { type Edits, scenarioOf, unpaged } from './scenario-runs.ts';

/** Explained in conditions.yml. */
interface Condition {
  readonly edit?: Edits;
  readonly safe?: true;
  readonly mended?: string;
  readonly fails?: string;
  readonly meets?: Readonly<Record<string, Edits>>;
  readonly as_built?: Condition;
}

const textOf = (name: string): string => readFileSync(new URL(name, import.meta.url), 'utf8');
const CONDITIONS: Readonly<Record<string, Condition>> = parse(textOf('conditions.yml'));

/** The catalogue's `expected_results`: how the steps end as written. P: pass, F(x): fail because of x, C: it depends. */
const ROWS = textOf('expected-results.tsv')
  .trimEnd()
  .split('\n')
  .map((line) => line.split('\t') as [id: string, intended: string, asBuilt: string]);

/** Its P holds for its own invariants and goal. On the way it loses writes, as the catalogue says of every such snapshot. */
const LOSES_BY_AMB_58 = 'raftkv-ts-write-latency-snapshot-too-frequent';

/** Entries of the catalogue that tell of two defects together. */
const PARTNERS: Readonly<Record<string, string>> = { 'AMB-21': 'AMB-22', 'AMB-22': 'AMB-66', 'AMB-61': 'AMB-56' };
/** Also the name of a defect; its row means the saved binary that the runbook forgets. */
const OF_THE_TEXT = 'AMB-32';
/** The catalogue says that these show at a further restart. */
const LATE: readonly string[] = ['raftkv-restore-single-node AMB-13', 'raftkv-maint-rolling-upgrade AMB-22'];

const namesIn = (text = ''): string[] => text.match(/AMB-\d+/g) ?? [];

function written(scenario: Scenario): RunPlan {
  const { literal } = scenario.variants;
  return toPlan(scenario, literal === undefined ? 'safe' : 'literal', literal?.fails.pinned ?? 1);
}

function under({ edit, safe, mended = '' }: Condition, scenario: Scenario): RunPlan {
  const plan = safe ? toPlan(scenario, 'safe', 1) : written(edit ? scenarioOf(scenario.id, edit) : scenario);
  return { ...plan, settings: { ...plan.settings, mended } };
}

/** The properties that fail. The catalogue speaks of the steps, so the run ends before the closing restarts unless it `restarts`. */
function failures(plan: RunPlan, { restarts = false, recordOnly = false } = {}): string[] {
  const engine = begin(systemOf('raftkv'), { ...unpaged(plan), mustReach: [] }, { recording: false, recordOnly }, null);
  let isThrough = false;
  engine.properties.push({
    id: 'test',
    onEvent({ kind }) {
      if (kind !== 'at-rest') return;
      isThrough = true;
      engine.failed ||= !restarts;
    },
  });
  const { commands } = runScenario(engine, null);
  if (engine.findings.length === 0) expect([isThrough, commands.length]).toEqual([true, plan.operator?.steps.length]);
  return [...new Set(engine.findings.map(({ property }) => property))];
}

function expectTurned(condition: Condition | undefined, scenario: Scenario, profile: string, succeeds: boolean): void {
  expect(condition, 'its entry in conditions.yml').toBeDefined();
  const failed = failures({ ...under(condition!, scenario), profile });
  expect(failed).toEqual(succeeds ? [condition!.fails] : []);
}

/** Steps that succeed as intended fail by the blamed defect alone. */
function expectCause(blamed: string, sound: RunPlan): void {
  const guardsOff = DEFECTS.filter(([, name]) => name === blamed || name === PARTNERS[blamed]).map(([guard]) => guard);
  expect(
    failures({ ...sound, guardsOff }, { restarts: LATE.includes(`${sound.scenario} ${blamed}`) }),
    blamed,
  ).not.toEqual([]);
}

it('has a row for each of the 85 scenarios', () => {
  expect(new Set(ROWS.map(([id]) => id)).size).toBe(85);
});

describe.each(everyNth(4, ROWS))('%s', (id, intended, asBuilt) => {
  const scenario = scenarioOf(id);
  const { safe, literal } = scenario.variants;
  const condition = CONDITIONS[id.replace('raftkv-', '')];

  // `npm start` holds every variant to what it declares of this profile, so those runs are not repeated here.
  it(`as intended: ${intended}`, () => {
    if (!intended.startsWith('C')) expect(literal !== undefined).toBe(intended.startsWith('F'));
    const blamed = namesIn(intended);
    if (blamed.length > 0) expect(namesIn(literal?.title).filter((name) => blamed.includes(name))).not.toEqual([]);
    const isTurned = intended.startsWith('C') || (literal !== undefined && condition?.edit !== undefined);
    if (isTurned && condition?.safe !== true) expectTurned(condition, scenario, 'intended', literal === undefined);
  });

  it(`as built: ${asBuilt}`, () => {
    for (const each of Object.values(scenario.variants)) expect(Object.keys(each?.in ?? {})).toEqual(PROFILES.slice(1));
    const plan = { ...written(scenario), profile: 'as_built' };
    const failed = failures(plan, { recordOnly: id === LOSES_BY_AMB_58 });
    const declared = (literal ?? safe)!.in!['as_built']!;
    if (declared === 'passes' || declared.because.endsWith('closing restart')) expect(failed).toEqual([]);
    else expect(declared.fails).toContain(failed[0]);

    if (id === LOSES_BY_AMB_58) {
      expect(failed.filter((property) => !/INV-(CUT|DUR|SM)/.test(property))).toEqual([]);
      expectTurned({ mended: 'AMB-58' }, scenario, 'as_built', false);
    } else if (asBuilt.startsWith('C'))
      expectTurned(condition?.as_built ?? condition, scenario, 'as_built', failed.length === 0);
    else expect(failed.length > 0).toBe(asBuilt.startsWith('F'));
    if (!asBuilt.startsWith('F')) return;

    const defects = namesIn(asBuilt).filter(
      (name) => name !== OF_THE_TEXT && DEFECTS.some(([, each]) => each === name),
    );
    if (defects.length === 0) expect(declared).toMatchObject({ because: 'as in intended' });
    const sound = under(literal !== undefined && condition?.edit ? condition : { safe: true }, scenario);
    for (const defect of defects) {
      const edits = condition?.meets?.[defect];
      const meeting = edits && toPlan(scenarioOf(id, edits), 'safe', 1);
      if (meeting) expect(failures(meeting)).toEqual([]);
      expectCause(defect, meeting ?? sound);
    }
  });
});
