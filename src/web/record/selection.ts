/** Chooses few scenes that cover the writing routes, keeps what replays in the simulation, and joins it into journeys. */
import { neededBy } from './blocks.ts';
import { counterparts, type Data, merged } from './data.ts';
import { type Handout, handoutsOf } from './handouts.ts';
import type { Exchange, Recording, Scene } from './recording.ts';

/** Requests, and the data that they start from. */
export interface Draft {
  readonly exchanges: readonly Exchange[];
  readonly data: Data;
}

/** Plays a draft in the simulation. Returns the requests that did not go as recorded, each with the reason. */
export type Verify = (draft: Draft) => Promise<ReadonlyMap<Exchange, string>>;

export interface Selection {
  readonly drafts: readonly Draft[];
  /** Why a writing route is in none of them. */
  readonly reasons: ReadonlyMap<string, string>;
}

/** Each try boots the service, so a route is given up after this many scenes. */
const SCENES_OF_ROUTE_MAX = 3;
/** The search for races takes time by the square of a journey's length. */
const JOINED_REQUESTS_MAX = 24;
/** A login that a scene needs is looked for among so many earlier requests. */
const LOOK_BACK = 300;

export const routesIn = ({ exchanges }: Pick<Draft, 'exchanges'>): Set<string> =>
  new Set(exchanges.filter(({ isWrite }) => isWrite).map(({ route }) => route));

export async function select(recording: Recording, verify: Verify): Promise<Selection> {
  const scenes = new Map(recording.scenes.filter((scene) => scene.data()).map((scene) => [scene, routesIn(scene)]));
  const missing = routesIn(recording);
  const [pieces, tries, reasons] = [[] as Draft[], new Map<string, number>(), new Map<string, string>()];
  for (;;) {
    const wanted = new Set([...missing].filter((route) => (tries.get(route) ?? 0) < SCENES_OF_ROUTE_MAX));
    const gain = (scene: Scene): number => [...scenes.get(scene)!].filter((route) => wanted.has(route)).length;
    const [scene] = [...scenes.keys()]
      .filter(gain)
      .sort((left, right) => gain(right) - gain(left) || left.exchanges.length - right.exchanges.length);
    if (scene === undefined) break;
    const aims = [...scenes.get(scene)!].filter((route) => wanted.has(route));
    scenes.delete(scene);
    for (const route of aims) tries.set(route, (tries.get(route) ?? 0) + 1);
    const piece = await bestOf(draftsOf(scene, aims, recording), aims, verify, reasons);
    if (piece === undefined) continue;
    pieces.push(piece);
    for (const route of routesIn(piece)) missing.delete(route);
  }
  const unsaved = 'the data before it could not be saved';
  return {
    drafts: await joined(pieces, verify),
    reasons: new Map([...missing].map((route) => [route, reasons.get(route) ?? unsaved])),
  };
}

/** These requests, and those among `pool` whose answers they use, in their order. */
function withSources(
  chosen: readonly Exchange[],
  pool: readonly Exchange[],
  counts = (_: Handout) => true,
): Exchange[] {
  const all = new Set(chosen);
  const handouts = pool.flatMap(handoutsOf).filter(counts);
  for (const exchange of all) {
    const earlier = handouts.filter(({ from }) => from.atUs < exchange.atUs);
    for (const { from } of neededBy(exchange, earlier)) all.add(from);
  }
  return [...all].sort((left, right) => left.atUs - right.atUs);
}

/** The ways to play a scene, the most readable first. The last is the closest to what happened. */
function draftsOf(scene: Scene, aims: readonly string[], { exchanges: all, scenes }: Recording): Draft[] {
  const { exchanges } = scene;
  const isFirst = (exchange: Exchange): boolean =>
    exchange ===
    exchanges.find(
      ({ route, isWrite, status }) => route === exchange.route && isWrite === exchange.isWrite && status < 400,
    );
  const lastAim = exchanges.findLastIndex((each) => each.isWrite && aims.includes(each.route) && isFirst(each));
  const nextWrite = exchanges.findIndex((each, at) => at > lastAim && each.writes.length > 0);
  // The reads that follow the last write stay, because they show what a race has done.
  const span = exchanges.slice(0, nextWrite < 0 ? undefined : nextWrite);
  const short = span.filter(isFirst);
  const whole = span.filter((each) => each.writes.length > 0 || isFirst(each));
  const before = all.filter(({ worker, atUs }) => worker === span[0]!.worker && atUs < span[0]!.atUs).slice(-LOOK_BACK);
  const isLogin = (each: Handout) => span.includes(each.from) || /token|session|auth|jwt/i.test(each.key);
  const data = scene.data()!;
  const withPast = withSources(short, [...before, ...span], (each) => !each.isSerial || span.includes(each.from));
  const firstWrite = withPast.find(({ writes }) => writes.length > 0);
  const pastData = scenes.find((each) => each.exchanges.includes(firstWrite!))?.data();
  const drafts = [
    { exchanges: withPast, data: pastData ?? data },
    ...[short, whole].flatMap((chosen) => [
      { exchanges: withSources(chosen, [...before, ...span], isLogin), data },
      { exchanges: withSources(chosen, span), data },
    ]),
  ];
  const isSame = (one: Draft, other: Draft): boolean =>
    one.data === other.data &&
    one.exchanges.length === other.exchanges.length &&
    one.exchanges.every((each, at) => each === other.exchanges[at]);
  return drafts.filter((draft, at) => drafts.findIndex((other) => isSame(draft, other)) === at);
}

/** The first draft that replays all aims, or else the one that replays most, without its requests that fail. */
async function bestOf(
  drafts: readonly Draft[],
  aims: readonly string[],
  verify: Verify,
  reasons: Map<string, string>,
): Promise<Draft | undefined> {
  const gainOf = (draft: Draft): number => aims.filter((route) => routesIn(draft).has(route)).length;
  let best: Draft | undefined;
  for (let draft of drafts) {
    for (let isFirst = true; gainOf(draft) > (best === undefined ? 0 : gainOf(best)); isFirst = false) {
      const failed = await verify(draft);
      if (failed.size === 0) best = draft;
      const [cause, why] = [...failed][0] ?? [];
      for (const [{ route, isWrite }, reason] of isFirst ? failed : []) {
        const isConsequence = route !== cause!.route && reason !== why;
        if (isWrite) reasons.set(route, isConsequence ? `${reason}; before it, ${cause!.route}: ${why}` : reason);
      }
      draft = { ...draft, exchanges: draft.exchanges.filter((each) => !failed.has(each)) };
    }
  }
  for (const route of aims)
    if (!reasons.has(route)) reasons.set(route, 'it needs an earlier request that does not replay');
  return best;
}

const deletes = ({ exchanges }: Draft): number => Number(exchanges.some(({ method }) => method === 'DELETE'));

/** The piece on the leader's rows: its paths name those rows, and it borrows the leader's token if its own names another user. */
function adapted(piece: Draft, leader: Draft): Draft {
  const cells = counterparts(leader.data, piece.data);
  const tokenOf = ({ headers }: Exchange): string | undefined => new Map(headers).get('authorization');
  const borrowed = leader.exchanges.map(tokenOf).find(Boolean);
  const isStale = (token: string): boolean =>
    String(Buffer.from(token.split('.')[1] ?? '', 'base64'))
      .split('"')
      .some((claim) => cells.has(claim));
  const exchanges = piece.exchanges.map((exchange) => {
    const url = exchange.url.replace(/[^/?&=]+/g, (part) =>
      cells.has(part) ? encodeURIComponent(cells.get(part)!) : part,
    );
    const borrows = borrowed !== undefined && isStale(tokenOf(exchange) ?? '');
    const headers = exchange.headers.map(
      ([name, value]) => [name, borrows && name === 'authorization' ? borrowed : value] as const,
    );
    return url === exchange.url && !borrows ? exchange : { ...exchange, url, headers };
  });
  return { ...piece, exchanges };
}

/** Plays verified pieces one after the other, on the rows of all. A piece that fails there waits for the next journey. */
async function joined(pieces: readonly Draft[], verify: Verify): Promise<Draft[]> {
  const journeys: Draft[] = [];
  // What deletes comes last, so that the others still find their rows.
  let waiting = pieces.toSorted(
    (left, right) => deletes(left) - deletes(right) || left.exchanges.at(-1)!.atUs - right.exchanges.at(-1)!.atUs,
  );
  while (waiting.length > 0) {
    // The piece with the most tables has most of what the others need.
    const worth = (piece: Draft): number => piece.data.tables.size - 1_000 * deletes(piece);
    const leader = waiting.reduce((best, piece) => (worth(piece) > worth(best) ? piece : best));
    waiting = [leader, ...waiting.filter((piece) => piece !== leader)];
    let count = 0;
    let group = waiting.filter((piece) => (count += piece.exchanges.length) <= JOINED_REQUESTS_MAX || piece === leader);
    group = group.map((piece) => (piece === leader ? piece : adapted(piece, leader)));
    let [journey, mergesRows] = [leader, true];
    const [skipped, moved] = [new Set<Exchange>(), new Set<Draft>()];
    while (group.length > 1 && journey === leader) {
      const exchanges = [...new Set(group.flatMap((piece) => piece.exchanges))].filter((each) => !skipped.has(each));
      const data = group.reduce((sum, piece) => (mergesRows && merged(sum, piece.data)) || sum, leader.data);
      const failed = await verify({ exchanges, data });
      const failing = group.filter((piece) => piece.exchanges.some((each) => failed.has(each)));
      const passing = new Set(exchanges.filter((each) => !failed.has(each) && each.isWrite).map(({ route }) => route));
      // Many tests begin by registering the same user, which works only once.
      const repeated = [...failed.keys()].filter(({ route, isWrite }) => !isWrite || passing.has(route));
      // A deletion may work before another one, which has taken its row along.
      const early = failing.filter((piece) => deletes(piece) && !moved.has(piece));
      if (failed.size === 0) journey = { exchanges, data };
      else if (failing.includes(leader)) [group, mergesRows] = [mergesRows ? group : [leader], false];
      else if (repeated.length > 0) for (const each of repeated) skipped.add(each);
      else {
        const rest = group.filter((piece) => !failing.includes(piece));
        const at = rest.findIndex((piece) => piece !== leader && deletes(piece));
        group = at < 0 ? rest : rest.toSpliced(at, 0, ...early);
        for (const piece of early) moved.add(piece);
      }
    }
    journeys.push(journey);
    const covered = new Set(journeys.flatMap((each) => [...routesIn(each)]));
    waiting = waiting.filter((piece) => piece !== leader && [...routesIn(piece)].some((route) => !covered.has(route)));
  }
  return journeys;
}
