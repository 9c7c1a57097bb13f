import { describe, expect, it } from 'vitest';
import type { FindingClass, Standing } from '../../src/plan/classified.ts';
import { conclusionText } from '../../src/report/conclusion.ts';
import type { JudgedRun } from '../../src/report/run-report.ts';
import { failedResult, samplePlan, sampleResult } from '../support/sample-plan.ts';

const expectedFailure = { property: 'INV-A', seeds: 'every', pinned: 0, reason: '' } as const;

function run(scenario: string, verdict: 'passed' | 'failed', declared: boolean, expected = true): JudgedRun {
  const plan = samplePlan({
    scenario,
    variant: declared ? 'literal' : 'safe',
    expectedFailure: declared ? expectedFailure : null,
  });
  const result = verdict === 'passed' ? sampleResult({ plan }) : failedResult(['INV-A'], { plan });
  return { result, expected, wallMs: 1, bundle: null, again: '' };
}

const classed = (
  scenario: string,
  instruction: string,
  kind: FindingClass,
  standing: Standing = 'finding',
): JudgedRun => ({
  ...run(scenario, 'failed', true),
  finding: { ...SHOWN, class: kind, instruction, standing, reasons: standing === 'finding' ? [] : ['It is assumed.'] },
});
const SHOWN = {
  seed: 1,
  property: 'INV-A',
  site: '',
  state: '',
  at: '',
  steps: ['wipe'],
  faults: [],
  guards: [],
  controls: [],
  title: '',
  severity: 'P1',
};

describe('the last sentences of a run', () => {
  it('count each procedure once, by whose steps it follows and how it repairs', () => {
    const written: JudgedRun = { ...run('a', 'passed', false), procedure: { follows: 'text', repair: 'commands' } };
    const mended: JudgedRun = { ...run('b', 'passed', false), procedure: { follows: 'correction', repair: 'mend' } };
    expect(conclusionText([written, written, mended])).toBe(
      '2 procedures passed: 1 as the document has them and 1 corrected. 1 uses mend, which removes a fault without showing how.',
    );
    expect(conclusionText([written])).toBe(
      "The procedure passed. It follows the document's text and repairs with real commands.",
    );
  });

  it('count an instruction once, under its most serious class', () => {
    const runs = [
      classed('a', 'step 3', 'ineffective'),
      classed('a-systemd', 'step 3', 'harmful'),
      classed('b', 'step 4', 'misleading'),
    ];
    expect(conclusionText(runs)).toBe('3 literal variants failed, and show 2 findings: 1 harmful and 1 misleading.');
    expect(conclusionText([runs[1]!])).toBe(
      'As written: harmful. Step wipe breaks INV-A, which holds without it. This is a finding about the document.',
    );
  });

  it('count only findings', () => {
    const doubtful = classed('a', 'step 3', 'harmful', 'what-if');
    const runs = [doubtful, classed('b', 'step 3', 'ineffective'), classed('c', 'step 4', 'harmful', 'operator-error')];
    expect(conclusionText(runs)).toBe(
      '3 literal variants failed, and show 1 finding: 1 ineffective. Not counted: 1 what-if and 1 operator-error.',
    );
    expect(conclusionText([doubtful])).toMatch(/This is no finding about the document \(what-if\)\. It is assumed\.$/);
  });

  it('speak of each profile by itself', () => {
    const sound = run('a', 'passed', false);
    const plan = { ...sound.result.plan, profile: 'as_built', expectedFailure };
    expect(conclusionText([sound, { ...sound, result: failedResult(['INV-A'], { plan }) }])).toBe(
      'In intended: The procedure passed. In as_built: The procedure did not pass.',
    );
  });

  it('claim nothing that was not shown', () => {
    const sound = run('a', 'passed', false);
    expect(conclusionText([sound, run('b', 'failed', false, false)])).toBe('1 of 2 procedures passed.');
    expect(conclusionText([run('a', 'failed', true), run('b', 'passed', true, false)])).toBe(
      '1 literal variant failed as expected; no controls were run. 1 literal variant did not show the expected failure.',
    );
    // As with --without resolve: it failed, as it should without its steps.
    expect(conclusionText([run('a', 'failed', false)])).toBe('');
    expect(conclusionText([{ ...sound, observed: true }])).toBe('');
  });
});
