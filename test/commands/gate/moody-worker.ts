// A worker whose results follow from the plan alone. With MOODS it is late at random, and dies at the first try of some plans.
import { hash } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { serveRuns } from '../../../src/campaign/workers/worker-protocol.ts';
import { planText } from '../../../src/plan/read.ts';
import { failedResult, sampleResult } from '../../support/sample-plan.ts';

const { MOODS, FAILS_ONE_IN } = process.env;

serveRuns(async () => async (plan) => {
  const traceHash = hash('sha256', planText(plan)).slice(0, 16);
  const number = Number.parseInt(traceHash.slice(0, 8), 16);
  if (MOODS) {
    await setTimeout(Math.random() * 30);
    const marker = join(MOODS, 'killed');
    if (!existsSync(marker) && number % 3 === 0) {
      writeFileSync(marker, '');
      process.kill(process.pid, 'SIGKILL');
    }
  }
  const own = { plan, traceHash, events: 100 + (number % 900) };
  if (number % Number(FAILS_ONE_IN) === 0) return { result: failedResult(['INV-DURABLE-ACK'], own), records: [] };
  const missesAim = plan.derived !== undefined && number % 4 === 1;
  return {
    result: sampleResult({ ...own, ...(missesAim && { verdict: 'inconclusive', reason: 'vacuous' }) }),
    records: [],
  };
});
