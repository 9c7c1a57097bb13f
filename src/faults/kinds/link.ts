import { type DirectedLink, LINK_OPTION_MAX, type LinkOptions } from '../../sim/network/link.ts';
import { isolateOne, oneWay } from '../../sim/network/partition.ts';
import { MS, SECOND } from '../../sim/time.ts';
import { choice, defineKind, HOUR_US, number } from '../kind.ts';
import { between, SOON } from '../recipe.ts';
import { fired, refused, type Strike } from '../strike.ts';

export const DIRECTIONS = ['both', 'in', 'out'] as const;
export type Direction = (typeof DIRECTIONS)[number];
export const DIRECTION = choice('direction', DIRECTIONS, 'both');

/** Options that `net.degrade` sets where its parameter is above 0. */
const LINK_PARAMS = [
  'lossPer65536',
  'duplicatePer65536',
  'reorderPer65536',
  'reorderUsMax',
  'latencyUsMin',
  'latencyUsMean',
  'corruptPer65536',
  'bytesPerMs',
  'queueMax',
] as const satisfies readonly (keyof LinkOptions)[];

/** Cuts the hosts off everybody, opens again, and so on. Begins with a cut. */
export const NET_FLAP = defineKind({
  kind: 'net.flap',
  words: 'links go down and up again and again',
  disturbs: 'network',
  ways: ['network'],
  strong: null,
  needs: [],
  excuses: [],
  isPlayed: true,
  isRepeatable: true,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'hosts',
  params: [number('upUs', 1, HOUR_US, 300_000), number('downUs', 1, HOUR_US, 300_000), DIRECTION],
  random: [
    {
      weight: 2,
      params: {
        upUs: between(50 * MS, 800 * MS),
        downUs: between(50 * MS, 800 * MS),
        direction: ['both', ...DIRECTIONS],
      },
      outOfAction: SOON,
    },
  ],
  strike(strike) {
    const links = linksOf(strike);
    const { label } = strike.fault;
    const { network } = strike.world;
    let isCut = false;
    const step = (): number => {
      isCut = !isCut;
      if (isCut) network.cut(label, links);
      else network.heal(label);
      return strike.number(isCut ? 'downUs' : 'upUs');
    };
    return fired(
      () => {
        network.heal(label);
      },
      -1,
      step,
    );
  },
});

const DEGRADATIONS = [
  { lossPer65536: between(655, 13_107) },
  { latencyUsMin: between(MS, 20 * MS), latencyUsMean: between(20 * MS, 60 * MS) },
  { duplicatePer65536: between(3_277, 19_660) },
  { reorderPer65536: between(6_554, 32_768), reorderUsMax: between(5 * MS, 200 * MS) },
  { corruptPer65536: between(655, 6_554) },
  { bytesPerMs: between(100, 1_000) },
] as const;

export const NET_DEGRADE = defineKind({
  kind: 'net.degrade',
  words: 'links lose, delay or reorder packets',
  disturbs: 'network',
  ways: ['network'],
  strong: null,
  needs: [],
  excuses: [],
  isPlayed: false,
  isRepeatable: true,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'hosts',
  params: [
    number('lossPer65536', 0, 65536, 0),
    number('duplicatePer65536', 0, 65536, 0),
    number('reorderPer65536', 0, 65536, 0),
    number('reorderUsMax', 0, LINK_OPTION_MAX, 0),
    number('latencyUsMin', 0, LINK_OPTION_MAX, 0),
    number('latencyUsMean', 0, LINK_OPTION_MAX, 0),
    number('corruptPer65536', 0, 65536, 0),
    number('bytesPerMs', 0, LINK_OPTION_MAX, 0),
    number('queueMax', 0, LINK_OPTION_MAX, 0),
    DIRECTION,
    choice('links', ['all', 'one', 'peers'], 'all'),
  ],
  mistake(params) {
    const { latencyUsMin, latencyUsMean, reorderPer65536, reorderUsMax } = params;
    if (latencyUsMean !== 0 && Number(latencyUsMean) < Number(latencyUsMin)) {
      return `latencyUsMean ${latencyUsMean} is below latencyUsMin ${latencyUsMin}; raise it`;
    }
    if ((reorderPer65536 === 0) !== (reorderUsMax === 0)) {
      return 'reorderPer65536 and reorderUsMax work only together; give both or none';
    }
    const changes = LINK_PARAMS.some((name) => params[name] !== 0);
    return changes ? null : 'net.degrade changes nothing; give lossPer65536 or another rate above 0';
  },
  random: [
    {
      weight: 4,
      params: { direction: ['both', ...DIRECTIONS] },
      oneOf: DEGRADATIONS,
      victims: 'one-or-all',
      durationUsMax: 5 * SECOND,
    },
    {
      weight: 1,
      params: { direction: DIRECTIONS, links: 'one' },
      oneOf: [
        { lossPer65536: between(13_107, 62_000) },
        { latencyUsMin: between(50 * MS, 200 * MS), latencyUsMean: between(200 * MS, SECOND) },
      ],
    },
  ],
  strike: (strike) => {
    const links = degradedLinks(strike);
    if (links.length === 0) return refused('the host has no peer');
    strike.world.network.degrade(strike.fault.label, links, linkChanges(strike, LINK_PARAMS));
    return fired(() => {
      strike.world.network.restore(strike.fault.label);
    });
  },
});

export const NET_CLOG = defineKind({
  kind: 'net.clog',
  words: 'a link carries nothing for a while',
  disturbs: 'network',
  ways: ['network'],
  strong: null,
  needs: [],
  excuses: [],
  isPlayed: true,
  isRepeatable: true,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'hosts',
  params: [DIRECTION],
  needsDuration: true,
  random: [{ weight: 2, params: { direction: DIRECTIONS }, outOfAction: SOON, durationUsMax: 3 * SECOND }],
  strike(strike) {
    const { label, durationUs } = strike.fault;
    const { network, nowUs } = strike.world;
    for (const { from, to } of linksOf(strike)) network.clog(label, from, to, nowUs + durationUs);
    return fired(() => {
      network.unclog(label);
    });
  },
});

/** All links between the targets and every other replica and client, each once, as the direction says. */
export function linksOf(strike: Strike): DirectedLink[] {
  const { surface, hosts } = strike;
  const everybody = [...surface.replicaHosts, ...surface.clientHosts, ...(surface.standbyHosts ?? [])];
  const direction = strike.choice('direction') as Direction;
  const outgoing = direction === 'in' ? [] : oneWay(hosts, everybody);
  if (direction === 'out') return outgoing;
  const outside = direction === 'in' ? everybody : everybody.filter((host) => !hosts.includes(host));
  return [...outgoing, ...oneWay(outside, hosts)];
}

/** With `peers`, a client can reach a node before the news from its peers does. */
function degradedLinks(strike: Strike): DirectedLink[] {
  const links = strike.choice('links');
  if (links === 'one') return oneLink(strike);
  const spared = links === 'peers' ? strike.surface.clientHosts : [];
  return linksOf(strike).filter(({ from, to }) => !spared.includes(from) && !spared.includes(to));
}

/** From the first target to the second, or to a replica chosen by key where there is no second, as the direction says. */
function oneLink(strike: Strike): DirectedLink[] {
  const host = strike.hosts[0] as number;
  const others = strike.surface.replicaHosts.filter((other) => other !== host);
  const peer = strike.hosts[1] ?? others[strike.draw(1, host) % others.length];
  return peer === undefined ? [] : isolateOne(host, [peer], strike.choice('direction') as Direction);
}

/** Those of the named options whose parameter is above 0. */
export function linkChanges(strike: Strike, names: readonly (keyof LinkOptions)[]): Partial<LinkOptions> {
  const changes: { -readonly [Name in keyof LinkOptions]?: number } = {};
  for (const name of names) if (strike.number(name) > 0) changes[name] = strike.number(name);
  return changes;
}
