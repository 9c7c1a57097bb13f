/** The chains of an action that no longer works, and of a removed or restarted node that disturbs the members. */
import { type Chain, RANK } from '../../engine/chain.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { DISTURBS } from '../checks/removed-nodes.ts';
import { RESTARTS_DISTURB } from '../checks/restarted-followers.ts';
import { answerLink } from './calls.ts';
import { electionsUntil } from './elections.ts';
import { unusualLines } from './printed.ts';
import type { Scene } from './scene.ts';

/** The story begins where the action last worked, or at the removal. */
export function ofAction(scene: Scene): Chain | undefined {
  const { site, args, atUs } = scene.run.finding;
  const { action, on, waitedUs = 0 } = readFacts(args);
  const host = scene.hostOf(on);
  if (host === undefined || (action === undefined && site !== DISTURBS.site && site !== RESTARTS_DISTURB.site))
    return undefined;
  const requests = scene.all('outcome').filter(({ event }) => event.op === 'action' && site !== RESTARTS_DISTURB.site);
  const answers = requests.filter(({ event }) => (action === undefined ? event.node === on : event.action === action));
  const firstTry = answers.findIndex((each) => each.atUs >= atUs - waitedUs);
  const lastSuccess = answers.findLastIndex(({ event }, at) => event.isOk && (firstTry < 0 || at < firstTry));
  const shown = [...new Set([answers[lastSuccess], answers[lastSuccess + 1], answers.at(-1)])].flatMap(
    (each) => each ?? [],
  );
  const sinceUs = shown[0]?.event.callUs ?? atUs - waitedUs;
  const { facts, links } = electionsUntil(scene, sinceUs, atUs);
  return {
    facts,
    links: [
      ...shown.map((each) => answerLink(scene, each, RANK.evidence)),
      ...links,
      ...unusualLines(scene, scene.nodes, sinceUs, atUs, 2),
    ],
    end: scene.checkLink('notices the failure'),
    sinceUs,
    hosts: scene.nodes,
  };
}
