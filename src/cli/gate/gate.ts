import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { performance } from 'node:perf_hooks';
import { absenceText } from '../../campaign/accepted.ts';
import { activeConfig } from '../../campaign/active-config.ts';
import { ownBuild } from '../../campaign/bullmq/build.ts';
import { type Commit, commitAround, ownCommit, UNKNOWN_COMMIT } from '../../campaign/commit.ts';
import { projectFolders } from '../../campaign/config.ts';
import { type GateReason, type GateRule, gateReasons } from '../../campaign/gate/rules.ts';
import { withdrawAttestation } from '../../campaign/gate/withdraw.ts';
import { isBuiltIn } from '../../engine/systems/known.ts';
import { searchFirst } from '../../fuzz/races.ts';
import { type Attestation, attestationText, readAccepted } from '../../gate/attestation.ts';
import { buildsOf, verify } from '../../gate/builds.ts';
import { canaryLines, foundText, withPlace } from '../../gate/canaries.ts';
import { type GateCoverage, withCoverage } from '../../gate/code-coverage.ts';
import { type GateInputs, readGateInputs } from '../../gate/inputs.ts';
import { GateLedger } from '../../gate/ledger.ts';
import { failsFor, lastGateIn } from '../../gate/news.ts';
import type { CanaryRow } from '../../gate/own-canaries.ts';
import { type OwnCode, ownCode } from '../../gate/own-code.ts';
import { gateModel, writeGateReports } from '../../gate/report.ts';
import { drawnSystems, gateSeed, requiredGroups, upgradeGroups } from '../../gate/runs.ts';
import { tryAll } from '../../gate/try-all.ts';
import { EXIT, worstExit } from '../../plan/exit-codes.ts';
import { checkFolder } from '../../plan/input/write-file.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import { binaryCoverageLines } from '../../report/binary-coverage.ts';
import { briefWorkLines } from '../../report/brief-work.ts';
import { errorLines } from '../../report/first-run.ts';
import { headlineWithNode } from '../../report/headline.ts';
import type { ReportModel } from '../../report/model.ts';
import { reportContext } from '../../results/context.ts';
import type { Engine } from '../../results/engine.ts';
import { InterruptedFailures } from '../../results/interrupted-failures.ts';
import type { ScenarioPages } from '../../results/scenario-pages.ts';
import { reportLines, summaryLines } from '../../system/explain/race-summary.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { progressOn } from '../terminal/progress.ts';

export interface GateOptions {
  /** File of the policy; '' for the project's own. */
  readonly policy: string;
  /** An attestation to check against the present build, in the place of running a policy. */
  readonly verify?: string;
  readonly accepted: string | null;
  /** What is tried; null: firedrill's own commit, with seeds from HEAD of the working directory. */
  readonly commit: string | null;
  readonly configFrom: string | null;
  readonly configSchema: boolean;
  /** Folder of what is written. */
  readonly out: string;
  /** Null: as many workers as there are cores. */
  readonly jobs: number | null;
  readonly json: boolean;
}

/** What a gate takes from its surroundings, handed in by tests. */
export interface GateContext {
  /** `YYYY-MM-DD` in UTC. */
  readonly today: string;
  readonly startedAt: string;
  /** Of the working directory. */
  readonly commit: Commit;
}

function ownContext(): GateContext {
  const startedAt = new Date().toISOString();
  return { today: startedAt.slice(0, 10), startedAt, commit: commitAround('.') };
}

/** Seeds that a gate's number of seeds may reach; the first one leaves room for them. */
const SEEDS_ROOM = 1_000_000;

type Attested = Omit<Attestation, 'format' | 'version' | 'note'>;

/** Tries what a policy requires and says whether the gate opens. Returns the exit code of R31. */
export async function gate(
  options: GateOptions,
  out: CommandOutput,
  engine: Engine,
  pages: ScenarioPages,
  surroundings: GateContext = ownContext(),
): Promise<number> {
  if (options.configSchema) {
    const { configJsonSchema } = await import('../../campaign/gate/config.ts');
    out.stdout(`${JSON.stringify(configJsonSchema(), null, 2)}\n`);
    return EXIT.expected;
  }
  if (options.verify !== undefined) return verify(options.verify, options.json, out, engine);
  const found = { ...options, policy: options.policy || findPolicy(options) };
  const failures = new InterruptedFailures(out, options.out, engine.versions);
  return judge(found, out, await prepare(found, engine, pages), surroundings, failures).finally(() =>
    failures.release(),
  );
}

/** It is looked for as the config is, and then beside the config. */
function findPolicy({ out, accepted }: GateOptions): string {
  const folders = [...projectFolders(resolve()), dirname(activeConfig()?.file ?? '.')];
  const file = folders.map((folder) => relative('.', join(folder, 'firedrill.gate.yaml'))).find(existsSync);
  if (file !== undefined) return file;
  withdrawAttestation(out, accepted);
  throw new UserError(
    'a gate needs a policy, and this project has no firedrill.gate.yaml',
    'write --policy FILE; firedrill init writes one, and examples/ci/gate.yaml is one to start from',
  );
}

async function judge(
  options: GateOptions,
  out: CommandOutput,
  { context, inputs, accepted, builds, last }: Awaited<ReturnType<typeof prepare>>,
  surroundings: GateContext,
  failures: InterruptedFailures,
): Promise<number> {
  const { engine } = context;
  const required = [...requiredGroups(inputs.policy, context.source), ...upgradeGroups(inputs.upgrade)];
  const startedMs = performance.now();
  const commit = options.commit ?? surroundings.commit.commit;
  const ledger = new GateLedger(context, inputs, failures);
  const { races, plans } = await searchRaces(inputs, out);
  const progress = await progressOn(out, options.json);
  const from = gateSeed(commit, SEEDS_ROOM);
  const trial = { inputs, context, builds, ledger, progress, out, jobs: options.jobs };
  const ran = await withCoverage(inputs.policy, (endCounting) => tryAll({ ...trial, endCounting }, from, plans));
  const evidence = {
    ...ledger.evidence(),
    today: surroundings.today,
    required: [...required, ...(inputs.config?.required ?? [])],
    canaries: ran.canaries,
    accepted: accepted?.baseline ?? null,
    acceptedFailures: inputs.acceptedFailures.waivers,
  };
  const own = ownCode(ledger.judged, ledger.tried, evidence.systems);
  for (const warning of own.warnings) out.stderr(`firedrill: warning: ${warning}\n`);
  const reasons = [...gateReasons(inputs.policy, evidence), ...own.reasons, ...ran.code.reasons, ...ran.corpus.reasons];
  const exitCode = exitOf(reasons);
  const verdict = reasons.length === 0 ? 'passed' : 'failed';
  const attestation: Attested = {
    subject: ledger.assembly.subject(),
    verdict,
    reasons,
    exitCode,
    ...(own.code.length > 0 && { code: own.code, builds: builds.of(ledger.judged) }),
    ...(ran.upgrade && { upgrade: ran.upgrade }),
    ...(isUsers(options, own) ? { commit, dirty: surroundings.commit.dirty } : ownCommit()),
    versions: { ...engine.versions, build: ownBuild(engine.versions.firedrill).build },
    profiles: ledger.profiles(),
    budget: 'restricted',
    policy: inputs.cited,
    config: inputs.config?.cited ?? null,
    seeds: { ...ran.seeds, commit },
    ...ledger.attested(),
    totals: ledger.totals(),
    ...(ran.corpus.lines.length > 0 && { corpus: ran.corpus.lines }),
    ...ledger.restsOn(),
    ...(races.length > 0 && { races }),
    canaries: ran.canaries.map(attestedCanary),
    ...ledger.waived(),
    startedAt: surroundings.startedAt,
    wallSeconds: Math.round((performance.now() - startedMs) / 100) / 10,
  };
  const model = await gateModel({ inputs, ledger, canaries: ran.canaries.map(withPlace), verdict, reasons, last });
  const made = { ...model.made, commit: attestation.commit, dirty: attestation.dirty };
  const searches = races.length > 0 && { races: races.flatMap(reportLines) };
  const compared = ran.upgrade && { upgrade: ran.upgrade.lines };
  return tell(attestation, { ...model, made, ...ledger.restsOn(), ...searches, ...compared }, ran.code, options, out);
}

/** Reads all input. Whether or not that works, no attestation of an earlier gate is left in the folder. */
async function prepare(options: GateOptions, engine: Engine, pages: ScenarioPages) {
  try {
    const context = await reportContext(engine, pages, options.out);
    const inputs = await readGateInputs(options, context);
    const accepted = acceptedOf(options, inputs);
    // What cannot be written must be known before hours of runs.
    checkFolder(options.out);
    const last = lastGateIn(options.out) ?? accepted;
    return { context, inputs, accepted, last, builds: await buildsOf(inputs.upgrade, engine) };
  } finally {
    withdrawAttestation(options.out, options.accepted);
  }
}

/** Without a config, `--commit` names the commit of a product that a built-in system models. */
function isUsers({ commit }: GateOptions, { code }: OwnCode): boolean {
  return code.length > 0 || (commit !== null && activeConfig() === undefined);
}

/** Writes the reports and prints the verdict, which is printed even where they cannot be written. */
function tell(
  attestation: Attested,
  model: ReportModel,
  { binaries, lcov }: GateCoverage,
  { out: folder, json }: GateOptions,
  out: CommandOutput,
): number {
  const text = attestationText(attestation);
  const { written, problem } = writeGateReports(
    folder,
    binaries.length > 0 ? { ...model, binaries } : model,
    text,
    lcov,
  );
  out.stdout(json ? text : gateText(attestation, model, binaries.flatMap(binaryCoverageLines), written));
  if (problem === null) return attestation.exitCode;
  out.stderr(`firedrill: ${problem.message}\n`);
  return worstExit([attestation.exitCode, EXIT.usage]);
}

/** The accepted run, when one is named. Throws a `UserError` where the policy would not look at it. */
function acceptedOf({ accepted, policy: file }: GateOptions, { policy }: GateInputs): Attestation | null {
  if (accepted === null) return null;
  if (policy.accepted !== undefined) return readAccepted(accepted);
  throw new UserError(
    `${file} has no key accepted, so nothing would be compared with ${accepted}`,
    'add accepted: {} to the policy (docs/reference/policy.md says what it may hold), or leave out --accepted',
  );
}

/** The plans of the findings run again among the gate's own, which judges, waives and reports them like any other. */
async function searchRaces({ policy }: GateInputs, out: CommandOutput) {
  const [races, plans] = [[] as NonNullable<Attestation['races']>[number][], [] as RunPlan[]];
  for (const system of policy.drawn === undefined || policy.drawn.races === false ? [] : drawnSystems(policy)) {
    const search = await searchFirst(
      system,
      out,
      () => false,
      ({ plan }) => void plans.push(plan),
    );
    if (search !== undefined) races.push({ system: system.id, ...search });
  }
  return { races, plans };
}

function attestedCanary({
  id,
  system,
  killed,
  status,
  killingSeed,
  replay,
}: CanaryRow): Attestation['canaries'][number] {
  return { id, system: system!, killed, status, seed: killingSeed, ...(replay !== undefined && { replay }) };
}

const CODES: Partial<Record<GateRule, number>> = {
  nondeterminism: EXIT.nondeterminism,
  'lost-run': EXIT.internal,
  'no-work': EXIT.inconclusive,
  'no-fault': EXIT.inconclusive,
  'not-read-back': EXIT.inconclusive,
  'verdict-not-allowed': EXIT.inconclusive,
  'too-many-inconclusive': EXIT.inconclusive,
};

function exitOf(reasons: readonly GateReason[]): number {
  return worstExit([EXIT.expected, ...reasons.map(({ rule }) => CODES[rule] ?? EXIT.unexpected)]);
}

function reasonLines({ rule, text, replay }: GateReason, { signatures }: ReportModel): string[] {
  const detail = signatures.find((each) => each.detail?.run.replay === replay)?.detail;
  const row = signatures.find((each) => failsFor([{ rule, text }], each));
  const below = [detail && headlineWithNode(detail), replay, row?.note].filter(Boolean);
  return [`  ${rule}: ${text}`, ...below.map((line) => `    ${line}`)];
}

function gateText(
  attestation: Attested,
  model: ReportModel,
  coverage: readonly string[],
  written: readonly string[],
): string {
  const { verdict, reasons, totals, subject, policy, seeds, versions, canaries, config } = attestation;
  const isOfModels = activeConfig() === undefined;
  const bySystem = Object.entries(attestation.runsBySystem!).map(([id, runs]) => `${runs} of ${id}`);
  // The reader of a model's result must first learn that it is no result of the shipped software (R30).
  const hasModel = attestation.code === undefined || Object.keys(attestation.runsBySystem!).some(isBuiltIn);
  const hasFailures = reasons.some(({ rule }) => rule === 'unexpected-failure');
  return [
    ...(hasModel ? [subject] : []),
    `gate ${verdict === 'passed' ? 'PASSED' : 'FAILED'}: ${policy.name} (${policy.file})`,
    ...reasons.flatMap((reason) => reasonLines(reason, model)),
    ...(config === null
      ? []
      : [
          config.refusals.length === 0
            ? `configuration ${config.file}: the product itself would accept it`
            : `configuration ${config.file}: the product itself would reject it (switched off here): ${config.refusals.join('; ')}`,
        ]),
    `${totals.runs} runs: ${totals.passed} passed, ${totals.failed} failed, ${totals.inconclusive} inconclusive; ` +
      (isOfModels && canaries.length > 0 ? `${foundText(canaries)}; ` : '') +
      `seeds from ${seeds.from}, of commit ${seeds.commit}`,
    ...(bySystem.length > 1 ? [`runs by system: ${bySystem.join(', ')}`] : []),
    ...(seeds.repeated
      ? [
          `${seeds.repeated} more plans equal one of these, and were neither run nor counted; strategies that ran: ${seeds.strategies.join(', ') || 'none'}`,
        ]
      : []),
    ...(isOfModels ? [] : canaryLines(canaries)),
    ...(attestation.upgrade ? [attestation.upgrade.lines.join('\n  ')] : []),
    ...(hasFailures ? briefWorkLines(attestation.exercised!) : attestation.exercised!.lines),
    ...(attestation.restsOn ?? []),
    ...(attestation.corpus ?? []),
    ...coverage,
    ...(attestation.races ?? []).flatMap(summaryLines),
    ...errorLines(attestation.firstRunErrors!),
    ...attestation.waived.map(({ signature, runs, reason }) => `waived in ${runs} of them: ${signature}: ${reason}`),
    ...(attestation.wideWaivers ?? []).map((warning) => `warning: ${warning}`),
    ...(attestation.acceptedButAbsent ?? []).map((failure) => absenceText(failure)),
    ...(hasModel ? [] : [subject]),
    ...(attestation.dirty ? ['the code that ran has changes that are not committed'] : []),
    ...(attestation.code ?? []).map(({ system, digest }) => `the code of ${system} has the digest ${digest}`),
    `run by firedrill ${versions.firedrill}, build ${versions.build}`,
    ...(seeds.commit === UNKNOWN_COMMIT
      ? [
          'the commit is unknown: this is not a git repository. The seeds derive from the commit, so name it with --commit NAME',
        ]
      : []),
    `written: ${written.length === 0 ? 'nothing' : written.join(', ')}`,
    '',
  ].join('\n');
}
