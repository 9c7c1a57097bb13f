/**
 * Cuts the recording into scenes. A scene is a run of requests to one process, between which nobody else has changed
 * the data. A write outside any request is a test's fixture or cleanup, and ends the scene. The process is held up just
 * before a scene's first write, while the stores are saved.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { logOnce, nowUs, settings, WORKER } from './log.ts';
import { currentRequest, type OpenRequest } from './requests.ts';

export interface Store {
  /** The ending of its file in the recording. */
  readonly kind: 'sql' | 'sqlite' | 'redis' | 'mongodb';
  /** For messages. */
  readonly title: string;
  /** Its contents. Null if they cannot be read, and `huge` if they are above the limit. */
  save(): Buffer | 'huge' | null;
}

/** After so many scenes, a process saves only those with a route that it has seen rarely. Saving slows the tests down. */
const SCENES_MAX = 60;
const SCENES_OF_ROUTE_MAX = 4;
/** Longer values are no part of a path. */
const PARAMETER_LENGTH_MAX = 200;

/** A test's process writes this file, and so ends the scene of a server in another process. */
const epochFile = (): string => `${settings.folder}/epoch`;
const hugeFile = (): string => `${settings.folder}/huge`;

/** Of each kind, the store that was used last. */
const stores = new Map<Store['kind'], Store>();
const savedRoutes = new Map<string, number>();
let scene: { readonly id: string; readonly epoch: string; readonly saved: Set<string> } | undefined;
let scenes = 0;

/** Makes a store part of the scenes, even of those whose requests write only to another store. */
export function noteStore(store: Store): void {
  if (!stores.has(store.kind)) stores.set(store.kind, store);
}

/** The data has changed, and no request did it. */
export function endScene(): void {
  scene = undefined;
  // A process that answers requests itself is one of several test workers, whose fixtures do not concern the others.
  if (scenes === 0) writeFileSync(epochFile(), `${WORKER} ${nowUs()}`);
}

/** Something is about to be sent to a store. `write` names the change that it makes. */
export function use(store: Store, write: string | undefined, values: readonly (string | null)[]): void {
  const request = currentRequest(write !== undefined);
  if (request === undefined) {
    if (write !== undefined) endScene();
    return;
  }
  stores.set(store.kind, store);
  if (request.scene === undefined || scene === undefined) {
    const epoch = existsSync(epochFile()) ? readFileSync(epochFile(), 'utf8') : '';
    if (scene?.epoch !== epoch) scene = { id: `${WORKER}-${++scenes}`, epoch, saved: new Set() };
    request.scene ??= scene.id;
  }
  for (const value of values)
    if (value !== null && value.length <= PARAMETER_LENGTH_MAX && request.parameters.length < 1_000)
      request.parameters.push(value);
  if (write === undefined) return;
  if (request.writes.length === 0 && scene.saved.size === 0 && !isWorthSaving(request)) scene = undefined;
  else if (request.scene === scene.id) save(scene.id, scene.saved);
  request.writes.push(write);
}

function isWorthSaving({ method, url }: OpenRequest): boolean {
  const route = `${method} ${url.replace(/\?.*/, '').replace(/[^/]*\d[^/]*/g, '')}`;
  savedRoutes.set(route, (savedRoutes.get(route) ?? 0) + 1);
  return scenes <= SCENES_MAX || savedRoutes.get(route)! <= SCENES_OF_ROUTE_MAX;
}

function save(id: string, saved: Set<string>): void {
  for (const store of stores.values()) {
    if (saved.has(store.kind) || existsSync(hugeFile())) continue;
    saved.add(store.kind);
    const content = store.save();
    if (content === 'huge') {
      writeFileSync(hugeFile(), '');
      logOnce({ kind: 'huge', store: store.title });
    } else if (content !== null) writeFileSync(`${settings.folder}/${id}.${store.kind}`, content);
  }
}
