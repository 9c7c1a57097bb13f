import { type Chain, type Link, RANK } from '../../../engine/chain.ts';
import type { FailedRun, Moment } from '../../../engine/narrator.ts';
import { ofDifference, ofWrongAnswer } from './answers.ts';
import { callLink } from './calls.ts';
import { memberLinks } from './elections.ts';
import { ofExit } from './exits.ts';
import { ofDigests, withFirstWrong } from './first-wrong/first-wrong.ts';
import { withOwnWords } from './own-words.ts';
import { messageIn } from './printed.ts';
import { Scene } from './scene.ts';
import { ofLag, ofOutage } from './stalls.ts';
import { ofWrongState } from './states.ts';

/** The first rule that fits counts. A node that does not start also lags, and may cause an outage. */
const RULES = [ofDigests, ofDifference, ofWrongAnswer, ofExit, ofOutage, ofLag, ofWrongState];
const SLEEPS_SHOWN = 2;

/** Threads that were put to sleep or held. Among many, only the last ones on the nodes concerned are shown. */
function threadLinks(scene: Scene, { hosts, sinceUs, end }: Chain): Link[] {
  const all = scene.all('sleep', 'failpoint').filter(({ atUs }) => atUs <= end.atUs);
  const near = all.filter(
    ({ host, atUs }) =>
      hosts.includes(host) && (scene.on(host, atUs, Infinity, 'wake')[0]?.atUs ?? Infinity) >= sinceUs,
  );
  const sleeps = all.length <= SLEEPS_SHOWN ? all : near.slice(-SLEEPS_SHOWN);
  const wakes = sleeps.flatMap(({ host, atUs }) => scene.on(host, atUs, end.atUs, 'wake').slice(0, 1));
  const holds = scene
    .all('hold')
    .filter(({ host, atUs }) => hosts.includes(host) && atUs >= sinceUs && atUs <= end.atUs);
  return [
    ...sleeps.map((each) => callLink(scene, each, all.length <= SLEEPS_SHOWN ? RANK.evidence : RANK.context)),
    ...[...wakes, ...holds.slice(-1)].map((each) => callLink(scene, each, RANK.detail)),
  ];
}

/** Undefined for a failure that is none of a replicated log, such as an assertion of the user's. */
export function chainOf(run: FailedRun, moments: readonly Moment[]): Chain | undefined {
  const scene = new Scene(run, moments);
  for (const rule of RULES) {
    const chain = rule(scene);
    if (chain === undefined) continue;
    const fatal = scene
      .all('fatal')
      .filter(({ atUs }) => rule !== ofExit && atUs >= chain.sinceUs)
      .slice(0, 1);
    const links = [
      ...threadLinks(scene, chain),
      ...fatal.map(({ atUs, host, event }) =>
        scene.linkAt(atUs, host, `fails: "${messageIn(event.line)}"`, RANK.evidence),
      ),
      ...(chain.isLocal ? [] : memberLinks(scene, chain.end.atUs)),
      ...chain.links,
    ];
    return withFirstWrong(scene, withOwnWords(scene, { ...chain, links }));
  }
  return undefined;
}
