import { ELECTION_KEYS, VSR_KEYS } from '../../engine/blank-plan.ts';
import type { System } from '../../engine/system.ts';
import { DISK_FAULTS } from './faults/disks.ts';
import { POD_FAULTS } from './faults/pods.ts';
import { STORE_FAULTS } from './faults/stores.ts';
import { hostsOf } from './layout.ts';
import { MARKS, OTHER_MARKS } from './marks.ts';
import { MEANINGS } from './meanings.ts';
import { NARRATOR } from './narrator.ts';
import { drawLiteralPlan, drawPlan } from './random/plans.ts';
import { PROCEDURES } from './random/procedures.ts';
import { GUARDS, MUTANTS } from './rules.ts';
import { planMistakes, SETTINGS } from './settings.ts';
import { PlatformSubject } from './subject.ts';

/** A compute marketplace with a chain, on Kubernetes or systemd: scenarios/aitbc/README.md. */
export const AITBC: System = {
  id: 'aitbc',
  about: 'a blockchain marketplace',
  subject: (profiles) =>
    `firedrill's model of the AITBC platform, ${profiles}, at commit a4d4be4a1; not the shipped software`,
  promise: 'no accepted job, acknowledged row, final block or session is lost, and verifications tell the truth',
  hosts: hostsOf,
  settings: SETTINGS,
  limits: planMistakes,
  draw: drawPlan,
  drawLiteral: drawLiteralPlan,
  faults: [...POD_FAULTS, ...STORE_FAULTS, ...DISK_FAULTS, ...PROCEDURES],
  marks: MARKS,
  otherMarks: OTHER_MARKS,
  ignores: [...VSR_KEYS, ...ELECTION_KEYS, 'load.body_min', 'load.body_max', 'load.reads', 'load.retry'],
  guards: GUARDS,
  mutants: MUTANTS,
  meanings: MEANINGS,
  narrator: NARRATOR,
  build: (engine, options) => new PlatformSubject(engine, options),
};
