import { z } from 'zod';
import { count, us } from './units.ts';

/** One step of the operator: a shell script run on a host, with what it must show. */
const step = z.strictObject({
  id: z.string().min(1),
  /** Host name or alias whose shell runs the script. */
  on: z.string().min(1),
  script: z.string(),
  /** Where the script comes from a runbook: `FILE:LINE` for each of its lines, or '' for one of the scenario. */
  places: z.array(z.string()).exactOptional(),
  /** `prepare` steps set the scene before anything breaks; the mark `prepared` follows them. */
  phase: z.enum(['prepare', 'diagnose', 'resolve']),
  expectCode: z.int().min(0).max(255),
  /** JavaScript regular expressions that stdout+stderr must match, and must not match. */
  expectMatch: z.array(z.string()),
  expectNoMatch: z.array(z.string()),
  /** A script that takes longer than this has failed. */
  timeoutUs: us,
  /** The operator goes on however the step ends. Drills use it for the steps that they change. */
  unchecked: z.literal(true).exactOptional(),
});

/** What a scenario can demand of a cluster when its operator begins. */
export const precondition = z.enum(['quorum-lost', 'node-down']);

export const operator = z.strictObject({
  /** The operator starts at the first firing of one of these alerts (empty: at `startUs`). */
  onAlerts: z.array(z.string()),
  /** The label of a fault and the time that the operator waits for in any case, and the reaction time after all of them. */
  afterFault: z.string().exactOptional(),
  startUs: us,
  reactionUs: us,
  steps: z.array(step),
  /** The run is inconclusive unless this holds when the operator begins. */
  requires: precondition.exactOptional(),
  /** The run is inconclusive if the system has recovered before the first step that repairs it. */
  mustRepair: z.literal(true).exactOptional(),
});

export const alerts = z.strictObject({
  /** Rule ids that are loaded. */
  rules: z.array(z.string()),
  /** Rule ids that must fire, each within `withinUs` of the first fault. */
  mustFire: z.array(z.strictObject({ id: z.string(), withinUs: us })),
  /** Rule ids that may fire. Any other firing alert fails INV-NO-FALSE-ALERT. */
  mayFire: z.array(z.string()),
  /** Profiles that lack the metrics of these rules: there none is loaded, and the operator comes unpaged. */
  blindIn: z.array(z.string()).exactOptional(),
  /** The user's own rule files, whole: a plan runs where they are not. They come before the system's. */
  files: z.array(z.strictObject({ file: z.string(), text: z.string() })).exactOptional(),
});

/**
 * A deadline of the incident process (INV-GATES-MET): what people must have done, and by when. Escalations that are due
 * only while the incident is unresolved have `whileOpen`; with `repeats` no gap between two acts may be longer.
 */
export const gate = z.strictObject({
  id: z.string().min(1),
  act: z.enum(['ack-alert', 'escalate', 'approve', 'open-ticket', 'post-update', 'set-status-page']),
  /** Whom or what the act concerns, as its command says it; empty: any. */
  about: z.string(),
  withinUs: us,
  /** The step at whose end the clock starts; empty: the first alert that must fire. */
  afterStep: z.string(),
  repeats: z.boolean(),
  whileOpen: z.boolean(),
});

/** What a literal variant declares (R18). */
export const expectedFailure = z.strictObject({
  property: z.string().min(1),
  /** Where a product has several defects, the properties that may come before it. */
  or: z.array(z.string().min(1)).exactOptional(),
  seeds: z.enum(['every', 'some']),
  pinned: count,
  reason: z.string(),
});
