/** Reads a raw recording, and tells the service's events from those of its tests and their mocks. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { UserError } from '../../plan/user-error.ts';
import { type CommandRun, RUN_FILE } from './capture.ts';
import { type Data, dataOf } from './data.ts';
import type { Seen, SeenRequest } from './events.ts';
import { routesOf } from './routes.ts';

export type Of<Kind extends Seen['kind']> = Extract<Seen, { kind: Kind }> & { readonly worker: string };

/** A request to the service. */
export interface Exchange extends SeenRequest {
  readonly worker: string;
  readonly route: string;
  /** It succeeded, and sent a write to a store. */
  readonly isWrite: boolean;
  readonly mails: readonly string[];
}

export interface Scene {
  readonly exchanges: readonly Exchange[];
  /** The stores just before its first write. Undefined if it has none, or if they were not saved. */
  data(): Data | undefined;
}

export interface Recording {
  readonly run: CommandRun;
  /** In the order in which they began. */
  readonly exchanges: readonly Exchange[];
  readonly scenes: readonly Scene[];
  /** The events of all processes, or of those of the service. */
  all<Kind extends Seen['kind']>(kind: Kind): Of<Kind>[];
  ofService<Kind extends Seen['kind']>(kind: Kind): Of<Kind>[];
  /** The calls of the service to other servers. */
  readonly calls: readonly Of<'call'>[];
}

export const isLoopback = (host: string): boolean => /^(localhost|127\.[\d.]+|\[?::1?\]?|0\.0\.0\.0)$/.test(host);

export function readRecording(folder: string): Recording {
  if (!existsSync(join(folder, RUN_FILE)))
    throw new UserError(`${folder} is no raw recording`, 'give --from the folder that an earlier record has named');
  const events = Map.groupBy(eventsIn(folder), ({ kind }) => kind);
  const all = <Kind extends Seen['kind']>(kind: Kind) => (events.get(kind) ?? []) as Of<Kind>[];
  // The service is whatever has used a store for a request. Other servers in the recording are mocks.
  const withStore = all('request').filter(({ scene }) => scene !== undefined);
  const workers = new Set((withStore.length > 0 ? withStore : all('request')).map(({ worker }) => worker));
  const ofService = <Kind extends Seen['kind']>(kind: Kind) => all(kind).filter(({ worker }) => workers.has(worker));
  const localPort = ({ url }: Of<'call'>): number =>
    isLoopback(new URL(url).hostname) ? Number(new URL(url).port) : -1;
  const made = ofService('call').filter(({ url }) => URL.canParse(url));
  // Before the first request, a call to a server of the recording may be a test's request as well as the service's.
  const inRequest = new Set(made.filter(({ isInRequest }) => isInRequest).map(localPort));
  const served = new Set(ofService('request').map(({ port }) => port));
  const ownPorts = new Set(withStore.map(({ port }) => port));
  const isMock = (port: number): boolean => !ownPorts.has(port) && (inRequest.has(port) || !served.has(port));
  const calls = made.filter((call) => isMock(localPort(call)));
  const mockPorts = new Set(calls.map(localPort));
  const requests = ofService('request')
    .filter(({ port }) => port === 0 || !mockPorts.has(port))
    .sort((left, right) => left.atUs - right.atUs);
  const [routes, mails] = [routesOf(requests), Map.groupBy(all('mail'), ({ afterUs }) => afterUs)];
  const exchanges = requests.map((request, at) => ({
    ...request,
    route: routes[at]!,
    isWrite: request.status < 400 && request.writes.length > 0,
    mails: (mails.get(request.atUs) ?? []).map(({ text }) => text),
  }));
  const run = JSON.parse(readFileSync(join(folder, RUN_FILE), 'utf8'));
  return { run, exchanges, scenes: scenesOf(exchanges, folder), all, ofService, calls };
}

function eventsIn(folder: string): Of<Seen['kind']>[] {
  return readdirSync(folder)
    .filter((name) => name.endsWith('.jsonl'))
    .sort()
    .flatMap((name) => {
      // The last line is empty, or was cut off when its process was killed.
      const lines = readFileSync(join(folder, name), 'utf8').split('\n').slice(0, -1);
      return lines.map((line) => ({ ...JSON.parse(line), worker: name }));
    });
}

function scenesOf(exchanges: readonly Exchange[], folder: string): Scene[] {
  const scenes = new Map<string, Exchange[]>();
  for (const own of Map.groupBy(exchanges, ({ worker }) => worker).values()) {
    let waiting: Exchange[] = [];
    for (const exchange of own) {
      // A request that uses no store, such as one for a CSRF token, joins the scene of the next one.
      waiting.push(exchange);
      if (exchange.scene === undefined) continue;
      if (!scenes.has(exchange.scene)) scenes.set(exchange.scene, []);
      scenes.get(exchange.scene)!.push(...waiting);
      waiting = [];
    }
  }
  return [...scenes].map(([id, own]) => {
    const [sql, redis, mongodb] = ['sql', 'redis', 'mongodb'].map((kind) => join(folder, `${id}.${kind}`)) as [
      string,
      string,
      string,
    ];
    const tables = existsSync(sql) ? sql : join(folder, `${id}.sqlite`);
    const text = (file: string): string => (existsSync(file) ? readFileSync(file, 'utf8') : '');
    let data: Data | undefined;
    const isSaved = [tables, redis, mongodb].some(existsSync);
    return {
      exchanges: own,
      data: () => (isSaved ? (data ??= dataOf(text(tables), text(redis), text(mongodb))) : undefined),
    };
  });
}
