/**
 * Phrases that code may match although some message of firedrill's has them too, because the text that it reads is not
 * firedrill's to reword. Each holds only in its files, so any other phrase is still rejected there.
 */
// biome-ignore format: a row for each source of texts
const FIXED: readonly (readonly [files: RegExp, phrases: readonly string[]])[] = [
  // Names that stored files have: signatures, needs, sites, and the parts of a build or a recording.
  [/campaign\/known-failures\/identity\/needs/, ['the assertion in ']],
  [/retest\/check-made/, ['the last restart']],
  [/replicated\/findings\/circumstances/, ['watch skips', 'watch goes back']],
  [/causes\/needed-hits|plan\/site-words/, ['an error', ' at the ', ', after the ', 'send of']],
  [/gate\/verify|plan\/attested-keys/, ['the limits, policies and groups of the pod ', 'not simulated: ', 'the key ']],
  [/system\/faults\/planted-syncs|servers\/redis\/store|linux\/last-words/, ['sync at ', 'before a command', 'system call ']],
  [/web\/record\//, ['a text of unknown format', '-- The tables of a MySQL database.', '-- The tables of a SQLite database.']],
  // What users' programs and their runtimes print.
  [/node\/loading\/translate/, ['missing ']],
  [/linux\/(crash-place|crash-watch|last-words|runtimes)/, [
    'Fatal Python error: ', ': runtime error: ', 'runtime error: ', 'fatal error: ', ' not supported', 'index out of bounds',
    'not valid', 'most recent', 'attempt to ', 'hutting down',
  ]],
  [/linux\/(passed-on-errors|usage-text)|plan\/user-error/, [
    'no space left on device', 'no space ', 'left on ', 'timed out', 'for more', 'not found', 'not found ', 'No such file',
    'Permission denied',
  ]],
  [/system\/explain\/(excerpt|printed-words)/, ['could not', 'too long', 'fatal error:', 'not defined', 'is now']],
  [/secrets\/printed-source/, ['evaluated to a falsy value:']],
  [/supervisor\/assertions/, ['Go application under test compiled with CGO enabled']],
  [/web\/init\/(complaints|repairs\/start|sender|symptoms|values|variables)/, [
    'cannot be', 'not found', 'does not exist', '" does not exist', '" does not', ' not allowed', 'is not allowed', 'one of',
    ' values', 'in use', ' to be', 'not be', 'at least', 'at most', 'key length', 'must ',
  ]],
  // What real servers answer and store.
  [/servers\/|bullmq\/connection|database\/open|web\/record\/data/, [
    'dup key:', '" does not exist', 'type i', ' for job', 'SQLite format 3\0', 'PostgreSQL database dump',
  ]],
  // Users' sources, manifests and commands.
  [/node\/loading\/|oncall\/platforms\/kubernetes|commands\/init\/|web\/(init|record)\//, [
    ' after', 'import ', 'from ', 'kind: ', 'docker save', 'npx firedrill', 'npm ci', 'const file = ', 'path, import',
  ]],
  [/runbook\/|operator\/ssh|platform\/|infrastructure\//, [
    'kubectl ', 'sudo ', 'watch ', 'systemctl ', 'systemctl is-', 'test ', 'config set ', 'xml version="1',
  ]],
  // The errors of real tools, which the simulated ones repeat word for word.
  [/scenarios\/runbook\/|platform\/|infrastructure\/|oncall\/postgres\//, [
    'error: ', 'invalid ', 'unknown ', ' option', 'file ', 'port ', 'no parameter ', ' is not supported', 'not allowed',
    'out of bounds', 'Could not connect', 'Connection refused', 'Connection timed out', 'timed out', 'no response', 'on socket',
    'starting up', 'does not exist', ' does not exist', '" does not exist', 'could not be found', 'not found', 'not loaded',
    'Unit file ', 'no such ', 'No such file', 'No such file or directory', 'Could not resolve host', 'could not', 'Failed to',
    'could not translate host name "', ': Name or service not known', 'no crontab for',
  ]],
  // The logs and messages of the modelled products.
  [/cluster\/aitbc\/narrator/, ['startup complete', 'chain opened']],
  [/cluster\/kimberlite\/narrator/, [
    'doViewChange view=', 'leading view ', ' from op ', 'view change to ', 'leader appears partitioned from quorum',
    'quorum not reached', 'journal missing', 'superblock unreadable', 'Checksum mismatch', 'disk error', 'no space left',
    'removed from', 'no progress', 'request refused: cluster clock', 'recovery complete', 'state transfer',
  ]],
  [/cluster\/offload\/(narrator|pipeline\/exporter)/, [
    ': watermark is ', 'watermark is', ': snapshot committed, ', 'snapshot committed', 'Offload job completed', 'timed out',
    ' rows up to ',
  ]],
  [/cluster\/raftkv\/narrator/, [
    'entering leader state: term=', 'election won, entering leader state: term=', 'failed to contact quorum',
    'entering candidate state: term=', 'clearing log suffix: from=', 'pre-vote campaign failed', 'entering follower',
    'heartbeat timeout', 'creating snapshot', 'compacting logs', 'nothing new', 'successfully joined',
  ]],
];

export function isFixed(path: string, phrase: string): boolean {
  return FIXED.some(([files, phrases]) => files.test(path) && phrases.includes(phrase));
}
