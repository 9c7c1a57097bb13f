/** The options of `redis()`. */
export interface RedisOptions {
  /**
   * What survives a crash: nothing (`none`), the last snapshot (`rdb`), all but the last second before a power loss
   * (`everysec`), or every acknowledged write (`always`, the default).
   */
  readonly persist?: 'none' | 'rdb' | 'everysec' | 'always';
  /** The name of the `redis()` service of which this one is a replica. */
  readonly replicaOf?: string;
  /** The default is 6379. The port takes both `redis://` and `rediss://` connections. */
  readonly port?: number;
  /** Further lines of redis.conf, such as `{ 'maxmemory-policy': 'allkeys-lru' }`. */
  readonly config?: Readonly<Record<string, string | number>>;
  /** The file or folder of `redis-server` or `valkey-server`. Without it, `FIREDRILL_REDIS` and `PATH` are searched. */
  readonly bin?: string;
}
