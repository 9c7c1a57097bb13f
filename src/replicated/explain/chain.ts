import { type Chain, type Link, RANK } from '../../engine/chain.ts';
import { isAllowance } from '../../engine/histories/workloads/allowances.ts';
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { READY } from '../../system/definition/cluster.ts';
import { exitsMeant } from '../../system/explain/exits-meant.ts';
import { failureOf } from '../checks/table.ts';
import { ofAction } from './actions.ts';
import { withActs } from './acts.ts';
import { ofDifference, ofWrongAnswer } from './answers.ts';
import { ofBrokenRule } from './broken-rule.ts';
import { callLink } from './calls.ts';
import { causeOf } from './cause.ts';
import { withEvidence } from './evidence.ts';
import { ofExit } from './exits.ts';
import { markedCalls, withLosses } from './files.ts';
import { installs } from './first-wrong/acts.ts';
import { ofDigests, withFirstWrong } from './first-wrong/first-wrong.ts';
import { withHookCallers } from './hook.ts';
import { withLastDiskError } from './last-disk-error.ts';
import { withMembers } from './members.ts';
import { objectHistory } from './objects.ts';
import { messageIn, printLink, withOwnWords } from './printed.ts';
import { refusalLinks } from './refusals.ts';
import { ofWrongReply } from './replies.ts';
import { Scene } from './scene.ts';
import { ofLag, ofOtherCheck, ofOutage } from './stalls.ts';
import { ofWrongState } from './states.ts';

/** The first rule that fits counts. A node that does not start also lags, and may cause an outage. */
const RULES = [
  ofBrokenRule,
  ofDigests,
  ofDifference,
  ofWrongReply,
  ofWrongAnswer,
  ofExit,
  ofAction,
  ofOutage,
  ofLag,
  ofWrongState,
];
const [SLEEPS_SHOWN, NOTES_SHOWN, TROUBLES_SHOWN] = [2, 2, 3];
const OF_WORKLOAD = /^INV-(WORKLOAD|QUORUM-SERVES|WRITE-NEEDS-QUORUM)$/;

/** Threads that were put to sleep or held. Among many, only the last ones on the nodes concerned are shown. */
function threadLinks(scene: Scene, { hosts, sinceUs, end }: Chain): Link[] {
  const all = scene.all('sleep', 'failpoint').filter(({ atUs }) => atUs <= end.atUs);
  // Several threads of a node may be asleep at once.
  const wakeOf = ({ host, atUs, event }: (typeof all)[number]) =>
    scene.on(host, atUs, Infinity, 'wake').find((each) => each.event.stack?.[0]?.name === event.stack?.[0]?.name);
  const near = all.filter((each) => hosts.includes(each.host) && (wakeOf(each)?.atUs ?? Infinity) >= sinceUs);
  const sleeps = all.length <= SLEEPS_SHOWN ? all : near.slice(-SLEEPS_SHOWN);
  const wakes = [...new Set(sleeps.flatMap((each) => wakeOf(each) ?? []))].filter(({ atUs }) => atUs <= end.atUs);
  const holds = scene
    .all('hold')
    .filter(({ host, atUs }) => hosts.includes(host) && atUs >= sinceUs && atUs <= end.atUs);
  return [
    ...sleeps.map((each) => callLink(scene, each, all.length <= SLEEPS_SHOWN ? RANK.evidence : RANK.context)),
    ...[...wakes, ...holds.slice(-1)].map((each) => callLink(scene, each, RANK.detail)),
  ];
}

/** The suspect calls of the nodes concerned, their last trouble, and what they last said. */
function asides(scene: Scene, { hosts, sinceUs, end, lostValue }: Chain): Link[] {
  const trouble = scene
    .all('failure', 'file-call', 'crash', 'exit', 'error-exit', 'killed-in-call')
    .filter(({ event }) => event.type !== 'file-call' || event.errno === 'EIO' || event.errno === 'ENOSPC')
    .filter(({ host, atUs }) => hosts.includes(host) && atUs >= sinceUs && atUs < end.atUs);
  const said = hosts.flatMap((host) => scene.on(host, sinceUs, end.atUs - 1, 'print').slice(-1));
  return [
    // Where the disks already say why a value was lost, other suspects would only mislead.
    ...(lostValue === undefined ? markedCalls(scene, hosts, RANK.aside) : []),
    ...trouble.slice(-TROUBLES_SHOWN).map((each) => callLink(scene, each, RANK.aside)),
    ...said.map((line) => printLink(line, RANK.aside)),
  ];
}

/** What firedrill itself has last noted about the nodes, such as that one still sends to an address that is gone. */
function noteLinks(scene: Scene, { end }: Chain): Link[] {
  const notes = scene.all('node').filter(({ atUs }) => atUs <= end.atUs);
  return notes
    .slice(-NOTES_SHOWN)
    .map((note) => ({ ...scene.linkOf(note, note.event.words, RANK.detail), isWhole: true }));
}

/** A peer's snapshot replaces all that a node has, so the last one of the nodes concerned that may be such is always shown. */
function installLinks(scene: Scene, { hosts, sinceUs, end }: Chain): Link[] {
  const all = hosts.flatMap((host) => installs(scene, host)).filter(({ atUs }) => atUs <= end.atUs);
  const last = all.sort((one, other) => one.place - other.place).slice(-1);
  const shown = last.filter(({ atUs }) => atUs >= sinceUs || hosts.length < scene.nodes.length);
  return shown.map((link) => ({ ...link, rank: link.atUs >= sinceUs ? RANK.context : RANK.detail }));
}

/** Whether a check of firedrill's own has found the nodes at fault, and no check that a user or a scenario has written. */
export function isOfNodes(run: FailedRun, hasWorkload: boolean): boolean {
  const { property, site } = run.finding;
  if (failureOf(run.finding) !== undefined) return true;
  if (Object.values<string>(READY).includes(site) || exitsMeant(run).length > 0) return true;
  const isOfLinux = property === 'INV-NO-EXCEPTION' && run.records.some(({ event }) => event?.type === 'write');
  return hasWorkload && (isOfLinux || OF_WORKLOAD.test(property));
}

/** The line of the config that would allow this exit or answer. */
function allowingHintOf({ finding: { property, site, args } }: FailedRun): Pick<Chain, 'hint'> {
  const { hint } = readFacts(args);
  return hint !== undefined && (property === 'INV-NO-EXCEPTION' || property === 'INV-WORKLOAD' || isAllowance(site))
    ? { hint }
    : {};
}

/** Undefined for a failure that is none of a replicated log, such as an assertion of the user's. */
export function chainOf(run: FailedRun, moments: readonly Moment[], hasWorkload: boolean): Chain | undefined {
  const scene = new Scene(run, moments);
  const rules = isOfNodes(run, hasWorkload) ? [...RULES, ofOtherCheck] : hasWorkload ? RULES : [];
  for (const rule of rules) {
    const chain = rule(scene);
    if (chain === undefined) continue;
    const fatal = scene
      .all('fatal')
      .filter(({ atUs }) => rule !== ofExit && atUs >= chain.sinceUs)
      .slice(0, 1);
    const links = [
      ...threadLinks(scene, chain),
      ...fatal.map((each) => scene.linkAfter(each, `fails: "${messageIn(each.event.line)}"`, RANK.evidence)),
      ...(chain.isLocal ? [] : installLinks(scene, chain)),
      ...chain.links,
      ...refusalLinks(scene, chain),
      ...noteLinks(scene, chain),
      ...asides(scene, chain),
    ];
    const told = withOwnWords(scene, withMembers(scene, withActs(scene, { ...allowingHintOf(run), ...chain, links })));
    const whole = withLosses(scene, withFirstWrong(scene, withEvidence(scene, withHookCallers(scene, told))));
    return { ...withLastDiskError(scene, whole), ...objectHistory(scene, whole), cause: causeOf(scene, whole) };
  }
  return undefined;
}
