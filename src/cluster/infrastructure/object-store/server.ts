import type { Host } from '../../../sim/api.ts';
import { DurableLog, type LogRules } from '../runtime/durable-log.ts';
import { Failure } from '../runtime/failure.ts';
import { Service } from '../runtime/service.ts';
import type { Task } from '../runtime/tasks.ts';
import { CREATE, EXISTS, LAST, LIST, REMOVE, type StoredObject } from './protocol.ts';

/** Decisions that planted bugs override; both are true in a real store. */
export interface ObjectStoreRules extends LogRules {
  refusesTakenKey(): boolean;
}

/** For properties: what readers see from now on. `key` is the one new object; null when any may have come or gone. */
export interface ObjectStoreEvent {
  readonly kind: 'objects-changed';
  readonly key: string | null;
  readonly objects: ReadonlyMap<string, StoredObject>;
}

export interface ObjectStoreOptions {
  readonly rules?: ObjectStoreRules;
  readonly observe?: (event: ObjectStoreEvent) => void;
}

/** Whole objects by key, read after write, with S3's conditional create. */
export class ObjectStore extends Service {
  isOpen = false;
  readonly objects = new Map<string, StoredObject>();
  private readonly uploading = new Set<string>();
  /** A bare key is a removal. */
  private readonly log: DurableLog<StoredObject | string>;
  private readonly options: ObjectStoreOptions;

  constructor(host: Host, options: ObjectStoreOptions = {}) {
    super(host);
    this.options = options;
    this.log = new DurableLog(this, 'objects', options.rules);
  }

  protected override *main(): Task {
    for (const entry of yield* this.log.open()) {
      if (typeof entry === 'string') this.objects.delete(entry);
      else this.objects.set(entry.key, entry);
    }
    this.isOpen = true;
    this.changed(null);
    this.serve(CREATE, ({ key, body }) => this.create(key, body));
    this.serve(REMOVE, (keys) => this.remove(keys));
    this.answer(LAST, (prefix) => {
      let last = '';
      for (const key of this.objects.keys()) if (key > last && key.startsWith(prefix)) last = key;
      return this.objects.get(last);
    });
    this.answer(LIST, (prefix) =>
      [...this.objects.values()].filter(({ key }) => key.startsWith(prefix)).sort((a, b) => (a.key < b.key ? -1 : 1)),
    );
  }

  private *create(key: string, body: unknown): Task {
    const isTaken = this.objects.has(key) || this.uploading.has(key);
    if (isTaken && this.options.rules?.refusesTakenKey() !== false) throw new Failure(EXISTS, `${key} exists`);
    const object = { key, body, modifiedUs: this.host.wallUs() };
    this.uploading.add(key);
    try {
      yield* this.log.append(object);
    } finally {
      this.uploading.delete(key);
    }
    this.objects.set(key, object);
    this.host.log('info', () => `stored ${key}`);
    this.changed(key);
  }

  private *remove(keys: readonly string[]): Task {
    yield* this.log.append(...keys);
    for (const key of keys) this.objects.delete(key);
    this.changed(null);
  }

  private changed(key: string | null): void {
    this.options.observe?.({ kind: 'objects-changed', key, objects: this.objects });
  }
}
