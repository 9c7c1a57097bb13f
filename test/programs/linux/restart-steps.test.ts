import { afterAll, expect, it } from 'vitest';
import { register } from '../../../src/cluster/registry/registry.ts';
import { prepared } from '../../../src/engine/systems/defined.ts';
import { defineSystem } from '../../../src/library/node.ts';
import { explainRun } from '../../../src/report/explain/explain.ts';
import { stepText } from '../../../src/report/explanation.ts';
import { traceRun } from '../../../src/report/recording/trace-of-run.ts';
import { runPlan } from '../../../src/scenarios/run.ts';
import { compiled } from './kit.ts';

const root = compiled({});

/** The first life fails, the second stays up, and all later ones fail for another reason. */
const SCRIPT = `[ -e first ] || { : >first; echo ERROR the peer is not up yet; exit 1; }
[ -e second ] || { : >second; exec sleep 999; }
echo '{"level":"error","msg":"cannot join","stacktrace":"main.main"}'; exit 1`;

afterAll(() => register());

it('a report has the steps of a replay, which leave out an exit that the first boot got over', async () => {
  const defined = defineSystem({
    root,
    services: { db: { command: ['sh', '-c', SCRIPT], restartMs: 500 } },
    faults: [],
    strikes: [{ fault: 'process.crash', host: 'db', atMs: 1_000 }],
    finalRestart: false,
    requireWork: false,
    durationMs: 2_000,
    timeoutMs: 2_000,
  });
  const system = (await prepared(defined))!;
  register(system);
  const replayed = await runPlan(system.draw(1), { recording: true });
  const { recorded } = await traceRun(system.draw(1), runPlan);
  expect(recorded.records).toEqual(replayed.records);

  // A runbook that does not bring the node back fails under another name, and needs the same steps.
  for (const site of ['service-stays-down', 'not-within-mttr']) {
    const findings = recorded.result.findings.map((finding) => ({ ...finding, site }));
    const { steps } = explainRun(system, { ...recorded, result: { ...recorded.result, findings } })!;
    const text = steps.flatMap((step) => [stepText(step), ...step.details]).join('\n');
    expect(text).toMatch(/killed; back at.*process.crash.*fails with exit code 1: "ERROR cannot join".*exits with 1/s);
    expect(text).not.toMatch(/not up yet|stacktrace/);
  }
});
