import { describe, expect, it } from 'vitest';
import { DEFECTS } from '../../../src/cluster/raftkv/guards.ts';
import { DEFECT_WORDS } from '../../../src/cluster/raftkv/narrator.ts';
import type { FailedRun, Moment } from '../../../src/engine/narrator.ts';
import type { FaultPlan } from '../../../src/plan/plan.ts';
import { choose } from '../../../src/report/explain/choose.ts';
import { explanationLines, STEPS_MAX } from '../../../src/report/explanation.ts';
import { recordRun } from '../../../src/report/recording/record.ts';
import { faultTitle } from '../../../src/report/tui/panes/incident.ts';
import { runPlan } from '../../../src/scenarios/run.ts';
import { withCode } from '../../../src/system/explain/code-moments.ts';
import { firedrill } from '../../support/firedrill.ts';
import { killingPlan } from '../../support/pinned-plans.ts';
import { bundleFile, explained, REMOVE_NODE } from './kit.ts';

describe('the explanation', () => {
  it('of a lost operation has its acknowledgement, the fault, the wrong decision and the new view, in this order', async () => {
    const { headline, steps } = (await explained(killingPlan('blank-voter')))!;
    expect(headline).toMatch(/^After the injected bug blank-voter, replica-\d started view \d+ without op \d+/);
    expect(steps.length).toBeLessThanOrEqual(STEPS_MAX);
    expect(steps.map(({ atUs }) => atUs)).toEqual(steps.map(({ atUs }) => atUs).sort((one, other) => one - other));
    expect(steps.map(({ text }) => text).join('\n')).toMatch(
      /op \d+ is done.*fault disk\.file-lost.*blank-voter acts.*becomes primary.*INV-DURABLE-ACK fails/s,
    );
    const actorOf = (words: string) => steps.find(({ text }) => text.includes(words))?.actor;
    expect(actorOf('blank-voter acts')).toBe(actorOf('disk.file-lost'));
  });

  it('has words for every known defect of RaftKV', () => {
    expect(Object.keys(DEFECT_WORDS)).toEqual(DEFECTS.map(([, id]) => id.toLowerCase()));
  });

  it('is none for a run that does not fail', async () => {
    expect(await explained({ ...killingPlan('blank-voter'), mutant: null })).toBeNull();
  });

  it('folds repeats, keeps the weighty moment, and never has more than ten steps', () => {
    const records = Array.from({ length: 500 }, (_, index) => ({
      index,
      atUs: index,
      kind: 10,
      host: 0,
      a: 0,
      b: 0,
      c: 0,
      text: '',
    }));
    const run = { records, finding: { property: 'INV-X', site: '', atUs: 500, args: {} } } as unknown as FailedRun;
    const moment = (place: number, text: string, weight = 3): Moment => ({
      place,
      host: 0,
      kind: 'event',
      text,
      weight,
    });
    const pings = records.slice(1).map(({ index }) => moment(index, `ping ${index}`));
    expect(choose(run, [moment(0, 'cause', 10), ...pings]).map(({ repeats }) => repeats.length)).toEqual([0, 498]);
    const various = records.map(({ index }) => ({ ...moment(index, 'x', 9), topic: `${index}` }));
    expect(choose(run, various)).toHaveLength(STEPS_MAX - 1);
  });

  it('joins the waiting threads of hosts only where their stacks are equal', () => {
    const records = ['follow', 'send', 'follow'].map((name, host) => {
      const waiters = [{ stack: [{ name, source: 'raft.go:1' }], isAtLock: false }];
      return { host, atUs: 0, event: { type: 'waits', waiters } };
    });
    const [plan, finding] = [
      { cluster: { replicaCount: 3 }, faults: [] },
      { atUs: 0, args: {} },
    ];
    const run = { records, plan, finding, nameOf: String } as unknown as FailedRun;
    const steps = choose(run, withCode(run, []));
    expect(steps.map(({ repeats, moment }) => [...repeats, moment].map(({ host }) => host))).toEqual([[1], [0, 2]]);
  });

  it('says what a fault does that lasts an instant', async () => {
    const [failover] = REMOVE_NODE.faults as [FaultPlan];
    const brief: FaultPlan = {
      ...failover,
      label: 'brief',
      kind: 'process.pause',
      params: {},
      trigger: { kind: 'at', atUs: 15_000_000 },
      durationUs: 1,
    };
    const lines = explanationLines((await explained({ ...REMOVE_NODE, faults: [failover, brief] }))!).join('\n');
    expect(lines).toMatch(/process\.pause.*only for an instant/);
    expect(lines).not.toContain('1 us');
  });

  it('does not call all hosts of a fault down when some have come back', async () => {
    const at = (atUs: number) => ({ ...REMOVE_NODE.faults[0]!, trigger: { kind: 'at', atUs } as const, params: {} });
    const faults: FaultPlan[] = [
      {
        ...at(3_000_000),
        label: 'both',
        kind: 'host.down',
        target: { kind: 'hosts', hosts: [0, 1] },
        durationUs: 1_000_000,
      },
      { ...at(3_500_000), label: 'one', kind: 'host.down', target: { kind: 'hosts', hosts: [0] }, durationUs: 0 },
    ];
    const { steps } = (await explained({ ...REMOVE_NODE, faults }))!;
    expect(steps.find(({ actor }) => actor === 'node1, node2')?.text).toContain('only 1 running again');
  });

  it('keeps what a command printed from giving orders to the terminal', () => {
    const step = {
      atUs: 0,
      event: 0,
      host: 0,
      actor: 'a',
      kind: 'event',
      text: 'x\u001b[31m\ny',
      details: ['\u001b[2J'],
    } as const;
    const lines = explanationLines({ headline: 'h', steps: [step], notes: [] });
    expect(lines.filter((line) => line.includes('\u001b') || line.includes('\n'))).toEqual([]);
  });
});

describe('the views', () => {
  it('replay has the commands, their output and the names of hosts on its first screen', async () => {
    const { code, out } = await firedrill('replay', '--verbose', await bundleFile(REMOVE_NODE));
    expect(code).toBe(0);
    expect(out.split('\n').slice(0, 30).join('\n')).toMatch(
      /node\d +becomes leader.*\$ curl -X POST.*systemctl stop raftkv.*> .*not the leader.*node3 is down.*This failure is expected/s,
    );
  });

  it('replay --kind operator has every command with its output', async () => {
    const { out } = await firedrill('replay', await bundleFile(REMOVE_NODE), '--from', '0s', '--kind', 'operator');
    expect(out).toMatch(/step remove begins.*\$ curl -X POST.*rm -rf.*> .*not the leader.*step remove exits with 0/s);
  });

  it.each(['markdown', 'junit', 'github'])('a report as %s has the headline before the steps', async (format) => {
    const { out } = await firedrill('report', await bundleFile(killingPlan('blank-voter')), '--format', format);
    expect(out).toMatch(/After the injected bug blank-voter.*1\. .*disk\.file-lost/s);
  });

  it('the terminal view counts a host without power as an active fault', async () => {
    const fault: FaultPlan = {
      ...REMOVE_NODE.faults[0]!,
      kind: 'host.power-loss',
      params: { outageUs: 2_000_000 },
      trigger: { kind: 'at', atUs: 5_000_000 },
      durationUs: 0,
    };
    const plan = { ...REMOVE_NODE, faults: [fault], limits: { ...REMOVE_NODE.limits, virtualUsMax: 9_000_000 } };
    const run = await recordRun(plan, runPlan, { expectedHash: null });
    const titles = [4, 6, 8].map((seconds) => faultTitle(run, run.stateAt(run.rowAtTime(seconds * 1e6))));
    expect(titles).toEqual(['faults 0 active of 1', 'faults 1 active of 1', 'faults 0 active of 1']);
  });

  it('explain says what a property means, and rejects one that does not exist', async () => {
    expect((await firedrill('explain', 'INV-ONE-VOTE')).out).toMatch(/two candidates.*raft-votes-twice/s);
    expect(await firedrill('explain', 'INV-ONE-VOT')).toMatchObject({
      code: 64,
      err: expect.stringContaining('did you mean INV-ONE-VOTE'),
    });
  });
});
