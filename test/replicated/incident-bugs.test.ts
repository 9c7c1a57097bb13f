// @module-tag always

import { beforeAll, expect, it } from 'vitest';
import { register } from '../../src/cluster/registry/registry.ts';
import { onRelease } from '../../src/commands/gate/upgrade-plans.ts';
import { prepared } from '../../src/engine/systems/defined.ts';
import { INCIDENTS, MAJORITY_LOSS } from '../../src/plan/incident-names.ts';
import { ownScenarios } from '../../src/scenarios/selection/own-scenarios.ts';
import type { ScenarioSource } from '../../src/scenarios/selection/scenario-source.ts';
import { readShelf } from '../../src/scenarios/selection/shelf.ts';
import log from '../fixtures/incidents/config.ts';
import { resultOf } from '../support/on-call.ts';
import { sweep } from '../support/sweep.ts';

let source: ScenarioSource;

beforeAll(async () => {
  register((await prepared(log))!);
  const named = [...INCIDENTS.keys()].filter((id) => id !== MAJORITY_LOSS);
  source = ownScenarios(readShelf({ named, only: true }, () => {}));
});

it.each([
  ['quorum-loss', 'answers-alone', /INV-WRITE-NEEDS-QUORUM/],
  ['clock-skew', 'wall-clock-lease', /INV-WORKLOAD/],
  ['torn-writes', 'rewrites-in-place', /INV-WORKLOAD|INV-ALWAYS/],
  ['disk-full', 'ignores-enospc', /INV-WORKLOAD|INV-ALWAYS/],
  ...sweep(
    [],
    [
      ['torn-writes', 'needs-whole-records', /INV-RECOVERS|INV-NO-EXCEPTION/],
      ['one-way-partition', 'no-quorum-check', /INV-QUORUM-SERVES/],
      ['lagging-follower', 'cannot-catch-up', /INV-RECOVERS/],
      ['crash-in-maintenance', 'compacts-in-place', /INV-RECOVERS|INV-NO-/],
    ],
  ),
])('%s finds the bug %s within ten seeds', async (id, bug, expected) => {
  let property = '';
  for (let seed = 1; seed <= 10 && property === ''; seed++)
    ({ property } = await resultOf(onRelease(source.plan(id, 'safe', seed), bug)));
  expect(property).toMatch(expected);
});
