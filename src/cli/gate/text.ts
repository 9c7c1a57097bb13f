/** What a gate prints at its end. */

import { UNKNOWN_COMMIT } from '../../campaign/commit.ts';
import { commandOn } from '../../campaign/storage/bundles/short-hash.ts';
import type { Attested } from '../../commands/gate/attestation.ts';
import type { GateScope } from '../../commands/gate/basis.ts';
import { withoutClientText } from '../../commands/report/without-client.ts';
import type { Reason } from '../../commands/verdict/rules.ts';
import { findSystem } from '../../engine/systems/known.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { type Shard, shardText } from '../../plan/shard.ts';
import { countText, listText } from '../../report/explain/words.ts';
import { failedRunOf } from '../../report/failed-run.ts';
import { failureOf } from '../../report/failure.ts';
import type { ReportModel, ReportRun, ReportSignature, ReportTotals } from '../../report/model.ts';
import { entriesOf, type ShownFailure } from '../../report/screen/block.ts';
import { command, type Part, row } from '../../report/screen/parts.ts';
import { LINES_MAX, type ScreenStyle, screenText, type Verdict } from '../../report/screen/screen.ts';
import {
  ignoredItems,
  limitItems,
  noFailureText,
  outcomesText,
  plainOutcomesText,
  RANDOM_RUNS_MIN,
  readBackItems,
  workItems,
} from '../../report/screen/tested.ts';
import { summaryLines } from '../../system/explain/race-summary.ts';
import { detailLines, hasModel, reasonLines } from './details.ts';

export interface EndedGate {
  readonly attestation: Attested;
  readonly model: ReportModel;
  readonly scope: GateScope;
  readonly written: readonly string[];
}

export function gateText(gate: EndedGate, style: ScreenStyle): string {
  const { attestation, model, written } = gate;
  const failures = entriesOf(failuresOf(gate));
  const others = attestation.reasons.filter((reason) => failedRunOf(reason, model) === undefined);
  const next = failures[0]?.replay ?? others.find(({ replay }) => replay !== null)?.replay ?? undefined;
  const page = written.find((path) => path.endsWith('.html')) ?? written.at(-1);
  const screen = {
    subject: hasModel(attestation) ? attestation.subject : undefined,
    failures,
    rows: [
      ...testedRows(gate),
      ...(failures.length === 0 ? limitRows(gate) : retestRow(attestation)),
      ...problemRows(others, next),
      ...row('Report', [page]),
    ],
    details: detailLines(attestation, model, written),
    next,
    verdict: verdictOf(attestation, failures.length, others.length),
    linesMax: attestation.verdict === 'passed' ? LINES_MAX.passedGate : LINES_MAX.search,
  };
  return screenText(screen, style);
}

/** Each symptom is shown once, however many scenarios have it. */
function failuresOf({ attestation: { reasons, totals }, model }: EndedGate): ShownFailure[] {
  const shown = (run: ReportRun, row?: ReportSignature): ShownFailure => ({
    label: 'FAILED',
    document: failureOf(run, row?.detail?.explanation ?? run.explanation),
    remarks: [
      ...(row ? [`seen in ${row.count} of ${countText(totals.runs, 'run')}`, ...(row.known ? [row.note] : [])] : []),
      ...(run.cutFrom ? [`cut short from the run ${run.cutFrom.traceHash.slice(0, 8)}`] : []),
    ],
    replay: run.bundle === null ? run.replay : commandOn('replay', run.bundle),
  });
  const failed = reasons.flatMap((reason) => failedRunOf(reason, model) ?? []);
  return [...Map.groupBy(failed, ({ signature }) => signature)].flatMap(([signature, runs]) => {
    const rows = model.signatures.filter((row) => row.signature === signature && row.unexpected && row.detail);
    // The report may explain a run whose failure has the same signature, but is waived.
    const isExplained = rows.some(({ detail }) => detail!.run === runs[0]);
    return isExplained ? rows.map((row) => shown(row.detail!.run, row)) : runs.map((run) => shown(run));
  });
}

function problemRows(reasons: readonly Reason[], next: string | undefined): Part[] {
  return [...Map.groupBy(reasons, ({ rule }) => rule).values()].flatMap((own) => {
    const replay = own[0]!.replay ?? next;
    return [
      ...row(
        'Problem',
        own.map(({ text }) => text),
        { rank: 'limit', most: 8 },
      ),
      ...(replay === next ? [] : command('Replay', replay)),
    ];
  });
}

function testedRows({ attestation, model }: EndedGate): Part[] {
  const { totals, waivedRuns, exercised, upgrade, races = [] } = attestation;
  const judged = model.groups.filter(({ runs, inconclusive }) => runs > inconclusive);
  const scenarios = new Set(judged.flatMap(({ scenario, variant }) => (variant === 'swarm' ? [] : scenario))).size;
  const random = judged.reduce((sum, each) => sum + (each.variant === 'swarm' ? each.passed + each.failed : 0), 0);
  const work = [
    ...workItems(exercised),
    upgrade && `the upgrade from ${upgrade.from} to ${upgrade.to}${upgrade.rollback ? ' and back' : ''}`,
    ...races.map((search) => summaryLines(search)[0]),
  ];
  const kinds = [
    scenarios > 0 && countText(scenarios, 'scripted scenario'),
    random > 0 && `${countText(random, 'run')} with random faults`,
  ];
  return [
    ...row('Tested', [plainOutcomesText({ ...totals, accepted: waivedRuns?.accepted }), ...kinds]),
    ...row('', work),
    ...row('Canaries', canaryItems(attestation), { rank: 'limit' }),
  ];
}

function canaryItems({ canaries, code, verdict }: Attested): string[] {
  const own = canaries.filter(({ system }) => code?.some((each) => each.system === system) ?? true);
  if (own.length === 0)
    return verdict === 'passed'
      ? ['none: "canaries" in the policy can plant a bug, to show that this gate can fail']
      : [];
  const names = (some: typeof own): string => listText([...new Set(some.map(({ id }) => id))]);
  const [found, open] = [own.filter(({ killed }) => killed), own.filter(({ isUndecided }) => isUndecided)];
  const planted = `${countText(own.length, 'bug')} planted on purpose, as the policy asks, to test this gate`;
  return [
    ...(open.length === own.length ? [] : [`found ${found.length} of ${planted}`]),
    ...(open.length === 0 ? [] : [`${names(open)} cannot be judged until the failure is fixed`]),
  ];
}

/** The entries that were not retested are at the end of the list, and matter most. */
const retestRow = ({ corpus = [] }: Attested): Part[] => row('Retests', corpus.toReversed(), { rank: 'limit' });

function limitRows({ attestation, scope, model }: EndedGate): Part[] {
  const { exercised, waived, config, seeds, notSimulated = [], races = [], restsOn = [] } = attestation;
  const [data = scope.hasCluster && 'not checked for lost writes at the end of any run'] = readBackItems(exercised);
  const expected = model.groups.reduce((sum, { declared, failed }) => sum + (declared === '' ? 0 : failed), 0);
  const behind = attestation.waivedRuns?.behind ?? 0;
  const added = behind === 0 ? '' : ` (the gate added ${countText(behind, 'run')} to see what that hides)`;
  const ignored = [
    waived.length > 0 && countText(waived.length, 'accepted failure') + added,
    expected > 0 && `failures that the scenario expects in ${countText(expected, 'run')}`,
    ...ignoredItems(exercised),
  ];
  const random = model.groups.reduce((sum, { variant, runs }) => sum + (variant === 'swarm' ? runs : 0), 0);
  const isShort = scope.hasCluster && attestation.verdict === 'passed' && random < RANDOM_RUNS_MIN;
  const unsaid = restsOn.filter((sentence) => !scope.leftOut.some((item) => sentence.includes(item)));
  const limits = [
    attestation.dirty && 'the code has uncommitted changes',
    seeds.commit === UNKNOWN_COMMIT && 'the commit is unknown (use --commit NAME)',
    !!config?.refusals.length && `the product itself would reject ${config.file}`,
    ...(attestation.noticed ?? []),
    ...limitItems(exercised, attestation.firstRunErrors),
    isShort &&
      `${countText(random, 'run')} with random faults, where a release should have at least ${RANDOM_RUNS_MIN}`,
    unsaid.length > 0 && 'the scenarios rest on assumptions that attestation.json lists',
  ];
  const leftOut = [...scope.leftOut, ...notSimulated, ...races.flatMap((search) => search.leftOut)];
  return [
    ...row('Checked', scope.checks),
    ...row('Data', [data]),
    ...retestRow(attestation),
    ...row('Left out', leftOut, { rank: 'limit' }),
    ...row('Ignored', ignored, { rank: 'limit' }),
    ...row('Caveats', limits, { rank: 'limit' }),
  ];
}

function verdictOf(attestation: Attested, failures: number, problems: number): Verdict {
  const { verdict, exitCode, policy, seeds, totals, runsBySystem = {} } = attestation;
  const commit = (seeds.commit ?? UNKNOWN_COMMIT).replace(/^([0-9a-f]{10})[0-9a-f]{30,}$/, '$1');
  const what = commit === UNKNOWN_COMMIT ? 'this build' : `commit ${commit}`;
  if (verdict === 'passed') {
    const caveat = withoutClientText(Object.keys(runsBySystem).map(findSystem));
    return caveat === ''
      ? {
          tone: 'good',
          text: `gate PASSED: ${what} meets the policy "${policy.name}"`,
          plain: `gate PASSED: ${what} meets the requirements in ${policy.file}`,
        }
      : { tone: 'doubtful', text: `gate PASSED${caveat}` };
  }
  if (exitCode === EXIT.internal) return { tone: 'bad', text: 'gate INCONCLUSIVE: a run crashed or hung its process' };
  const counts = listText([
    ...(failures > 0 ? [countText(failures, 'failure')] : []),
    ...(problems > 0 ? [countText(problems, 'problem')] : []),
  ]);
  return exitCode === EXIT.inconclusive
    ? {
        tone: 'doubtful',
        text: `gate INCONCLUSIVE: no unexpected failure, but too little was tested to release ${what}`,
        plain: `gate INCONCLUSIVE: ${noFailureText(totals)}, but too little was tested to release ${what}`,
      }
    : {
        tone: 'bad',
        text: `gate FAILED: ${counts}, so ${what} does not meet the policy "${policy.name}"`,
        plain: `gate FAILED: ${counts}, so ${what} does not meet the requirements in ${policy.file}`,
      };
}

/** A shard has no verdict, so it never says that the gate has passed. */
export function shardLines(shard: Shard, totals: ReportTotals, reasons: readonly Reason[], path: string): string[] {
  return [
    ...reasons.flatMap((reason) => reasonLines(reason, { signatures: [] })),
    outcomesText(totals),
    `written: ${path}`,
    'firedrill gate --merge FOLDER... gives the verdict, from the folders of all shards',
    `shard ${shardText(shard)} is done${reasons.length === 0 ? '' : ', and the gate cannot pass'}`,
  ];
}
