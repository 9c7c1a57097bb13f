import { Document, parseDocument } from 'yaml';
import {
  CONFIG_DEFAULT,
  type Config,
  configProblem,
  durationText,
  durationUs,
  HTTP_PORT,
  RAFT_PORT,
} from './config.ts';
import { DATA_DIRECTORY } from './layout.ts';

type Form = 'switch' | 'count' | 'duration' | 'text';

/** The keys of config.yaml that the model acts on. It ignores others, as the product does with those it does not know. */
const CONFIG_KEYS: readonly (readonly [key: string, field: keyof Config, form: Form])[] = [
  ['storage.sync_on_write', 'syncOnWrite', 'switch'],
  ['storage.snapshot_every', 'snapshotEvery', 'count'],
  ['wal.batch_enabled', 'batchEnabled', 'switch'],
  ['wal.batch_size', 'batchSize', 'count'],
  ['wal.batch_wait_time', 'batchWaitUs', 'duration'],
  ['wal.batch_bytes', 'batchBytes', 'count'],
  ['wal.compaction_enabled', 'compactionEnabled', 'switch'],
  ['wal.compaction_margin', 'compactionMargin', 'count'],
  ['cache.enabled', 'cacheEnabled', 'switch'],
  ['cache.max_size', 'cacheSizeMax', 'count'],
  ['cache.ttl', 'cacheTtlUs', 'duration'],
  ['raft.enabled', 'raftEnabled', 'switch'],
  ['raft.node_id', 'nodeId', 'text'],
  ['raft.bootstrap', 'bootstrap', 'switch'],
  ['raft.join_addr', 'joinAddr', 'text'],
  ['auth.enabled', 'authEnabled', 'switch'],
  ['auth.jwt_secret', 'jwtSecret', 'text'],
  ['auth.token_expiry', 'tokenExpiryUs', 'duration'],
  ['observability.log_level', 'logLevel', 'text'],
  ['performance.enable_rate_limit', 'rateLimitEnabled', 'switch'],
  ['performance.rate_limit', 'rateLimitPerS', 'count'],
];

const UNSET: Config = { ...CONFIG_DEFAULT, raftEnabled: 0, nodeId: 'node1', bootstrap: 0, joinAddr: '' };

export function configText(config: Config): string {
  const document = new Document({
    server: { http_addr: `0.0.0.0:${HTTP_PORT}` },
    storage: { data_dir: DATA_DIRECTORY },
  });
  for (const [key, field, form] of CONFIG_KEYS) {
    const value = config[field];
    const written = form === 'switch' ? value === 1 : form === 'duration' ? durationText(Number(value)) : value;
    document.setIn(key.split('.'), written);
  }
  document.setIn(['raft', 'raft_addr'], `${config.nodeId}:${RAFT_PORT}`);
  document.setIn(['raft', 'raft_dir'], `${DATA_DIRECTORY}/raft`);
  return document.toString();
}

function decoded(text: string, form: Form): number | string | null {
  if (form === 'switch') return text === 'true' ? 1 : text === 'false' ? 0 : null;
  if (form === 'count') return /^-?\d+$/.test(text) ? Number(text) : null;
  return form === 'duration' ? durationUs(text) : text;
}

/**
 * `RAFTKV_SECTION__KEY` of the environment over the file over the defaults; or the line with which the server gives up.
 * `fixed` gives what no key can say.
 */
export function readConfig(text: string, environment: ReadonlyMap<string, string>, fixed: Config): Config | string {
  const document = parseDocument(text);
  const [error] = document.errors;
  if (error !== undefined) return `failed to load config: yaml: line ${error.linePos?.[0].line ?? 1}: ${error.code}`;
  const config = { ...fixed };
  for (const [key, field, form] of CONFIG_KEYS) {
    const given = environment.get(`RAFTKV_${key.replace('.', '__').toUpperCase()}`) ?? document.getIn(key.split('.'));
    const value = given === undefined || given === null ? UNSET[field] : decoded(String(given), form);
    if (value === null) return `failed to load config: ${key}: cannot read '${given}' as a ${form}`;
    Object.assign(config, { [field]: value });
  }
  const problem = configProblem(config);
  return problem === '' ? config : `invalid configuration: ${problem}`;
}
