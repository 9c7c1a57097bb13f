import { systemOf } from '../../cluster/registry/registry.ts';
import { anchorOf } from '../../plan/input/markdown.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { knownNames } from '../../scenarios/selection/known-names.ts';

export interface SkeletonStep {
  readonly heading: string;
  readonly line: number;
  readonly script: string;
  /** The host, where it is not the operator's. */
  readonly on: string | null;
}

/** A scenario file with a step for each block. The fault and the alert are left to its author. */
export function skeleton(id: string, file: string, plan: RunPlan, steps: readonly SkeletonStep[]): string {
  const quoted = (text: string): string => JSON.stringify(text);
  const slug = (text: string): string =>
    anchorOf(text)
      .replace(/[^a-z\d]+/g, '-')
      .replace(/^[^a-z]+|-$/g, '') || 'step';
  const idOf = (step?: SkeletonStep): string => `${slug(step?.heading ?? '')}-line-${step?.line}`;
  const [alert = 'YourAlert'] = knownNames().alerts?.(plan.system) ?? [];
  const stepLines = steps.flatMap(({ heading, line, script, on }) => [
    `  - id: ${idOf({ heading, line, script, on })}`,
    ...(on === null ? [] : [`    on: ${quoted(on)}`]),
    '    run: |2',
    ...script.split('\n').map((text) => `      ${text}`.trimEnd()),
  ]);
  const heading = [`id: ${slug(id)}`, `system: ${plan.system}`, `title: ${quoted(`The commands of ${file}`)}`];
  // The scenarios of a user's system have defaults for all other keys.
  if (systemOf(plan).own !== undefined)
    return [
      ...heading,
      `# Add the fault, such as {label: crash, fault: process.crash, target: HOST}: firedrill reference faults --system ${plan.system}`,
      'inject: []',
      '# Name the alert that must fire, such as {id: ALERT, within: 3m}.',
      'signals: {must_fire: []}',
      'resolve:',
      ...stepLines,
      '',
    ].join('\n');
  return [
    ...heading,
    'severity: P2',
    `covers: [${slug(id)}]`,
    'why: Say here what this scenario shows.',
    `cluster: {replicas: ${plan.cluster.replicaCount}}`,
    ...(plan.deployment === undefined ? [] : [`deployment: {platform: ${plan.deployment.platform}}`]),
    'load: {think_min: 3s, think_max: 7s}',
    `# Add the fault that starts the incident: firedrill reference faults --system ${plan.system}`,
    'inject: []',
    '# Name the alert that pages for this incident, under rules and must_fire.',
    `signals: {rules: [${alert}], must_fire: [], may_fire: [${alert}]}`,
    'operator: {start: 30s}',
    '# Move the steps that only look to diagnose.',
    'diagnose: []',
    'resolve:',
    ...stepLines,
    'recovered: {within: 5m}',
    `# Replace this with a mark that only the incident sets: firedrill reference marks --system ${plan.system}`,
    `must_reach: ['operator:${idOf(steps[0])}']`,
    'variants:',
    '  safe: {}',
    '',
  ].join('\n');
}
