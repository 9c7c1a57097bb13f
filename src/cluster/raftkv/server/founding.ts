import { ORIGIN } from '../../raft/entry.ts';
import type { Recovered } from '../../raft/ports.ts';
import type { Command } from '../store/command.ts';
import type { Context } from '../store/context.ts';
import type { Task } from '../store/files.ts';
import { encodeImage } from '../store/image.ts';
import type { RaftStorage } from '../store/raft-storage.ts';
import type { Store } from '../store/store.ts';

export function isBlank({ term, snapshot, entries }: Recovered<Command>): boolean {
  return term === 0 && snapshot === null && entries.length === 0;
}

/**
 * A server without any state of Raft. Keys in its store come from a backup, and their index from a log that is gone. With
 * `bootstrap` it founds a cluster of itself, whose first snapshot they become; otherwise its leader will send what counts.
 */
export function* beginLog(
  context: Context,
  store: Store,
  storage: RaftStorage,
  blank: Recovered<Command>,
): Task<Recovered<Command>> {
  const { host, config, guards, slab } = context;
  const founds = config.bootstrap === 1;
  if ((store.index > 0 || store.items.size > 0) && !guards.waives('new-log-resets-index')) {
    yield* store.replace(founds ? store.items : new Map(), 0);
  }
  if (!founds) return { ...blank, diskId: storage.beginDirectory() };
  host.reached('cluster-founded');
  host.log('info', () => 'bootstrapping new cluster');
  const first = { index: 1, term: 1, membership: { voters: [host.id], nonVoters: [] } };
  if (store.items.size === 0 || guards.waives('restored-keys-replicated')) {
    const entries = [{ ...first, command: null }];
    storage.append(entries);
    return { ...blank, base: ORIGIN, entries };
  }
  host.reached('founded-on-backup');
  const snapshot = { ...first, bytes: encodeImage(store, slab) };
  storage.saveSnapshot(snapshot);
  storage.replaceLog(snapshot, []);
  return { ...blank, snapshot, base: snapshot };
}
