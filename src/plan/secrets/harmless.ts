/**
 * The one rule for values that firedrill itself shows: those of settings, variables and arguments. No rule can recognise
 * every secret, so a value is left out unless it is known to be harmless.
 */
import { isPublic } from './masking.ts';
import { isPath, snake } from './names.ts';

export const LEFT_OUT = '<left out>';
/** A shorter value is in too many messages by chance. */
export const VALUE_LENGTH_MIN = 6;

/** The usual words of servers' options and paths. Nobody makes a password of these alone. */
const WORDS = new Set(
  `ack acks addr address advertise after agent all always and any api app append apply async at auto backup batch before
  bin bind boot bootstrap broker buffer cache cert certs cfg check client clients cluster commit committed compact conf
  config controller count create crt data db debug default dev development dir direct disable disk early election enable entries error
  etc etcd everysec exec existing expect fast fdatasync file flush follower format fsync full group grpc heartbeat home
  host http https id index infinity info ini init initial interval jar java join js json kafka key kv late latest leader
  learner lease level lib linearizable listen local lock log logged logs main master max member members memory meta
  metrics min mjs mnt mode name nats never new no node nodes not off old on only opt path peer peers pem periodic
  plaintext port primary production properties queue quorum raft read reads register replica replicas restart restore
  retry rpc run safe serializable serve server service sh single size skip sleep slow snap snapshot sock srv stale
  standalone start state stderr stdout storage store strict svc sync tcp term timeout tls tmp toml trace ts txt udp
  unsafe url urls usr var verbose verified vote voter wait wal warn warning with without worker write writes xml yaml
  yes yml zookeeper`.split(/\s+/),
);
/** Further words in the names of settings. */
const NAME_WORDS =
  `advertised allow assigned attempts authorized auth backlog backoff bytes capacity channel check checkpoint
  chunk clean compaction compress compression concurrency connect connection consumer daemonize database delay delete
  description descriptor diff domain driver durability enabled endpoint engine event export extra factor failover filename
  forward handler header hours http idle input inter internal isolation jetstream journal keepalive label level limit
  listener location logging lower maximum message millis minimum minutes monitor namespace network number offset option
  output override page parallel partition percent period persist policy pool prefix preallocate priority process producer
  protect protocol purge quota range rate ratio receive recovery region replication request resolve retain retention
  rewrite role rotate route save seconds security segment send session setting share socket source stream strategy stop
  system thread threshold throttle tick time topic transaction transport trigger type unclean upper user value version
  volume weight window zone`.split(/\s+/);
const WORD_IN_NAME = new RegExp(
  `(${[...WORDS, ...NAME_WORDS]
    .filter(({ length }) => length > 3)
    .sort((one, other) => other.length - one.length)
    .join('|')})s?`,
  'g',
);
/** Such a name chooses among behaviours, whose names are plain words. */
const SWITCH = /(^|_)(bugs?|env|format|kind|level|mode|policy|profile|role|state|strategy|type|variant|workload)$/;
const PLAIN_WORDS = /^[a-z]{1,14}([-_,][a-z]{1,14}){0,4}$/;
const IP_ADDRESS = /^\d{1,3}(\.\d{1,3}){3}$/;
/** A host with its ports, and with what may stand before it in a list of peers. */
const ADDRESS = /(?:\b\d@)?(?<![\w.-])([\w.-]*)((?::\d{1,5}\b(?!\.\d)){0,2})/g;

const isNumber = (text: string): boolean =>
  /^\d{1,5}0*[a-z]{0,3}$/i.test(text) || (/^\d{1,12}$/.test(text) && Number(text) % 1_024 === 0);

const isKnownWord = (word: string): boolean => WORDS.has(word.toLowerCase()) || isPublic(word);

/** The parts of a name such as `raft-log.db` that are not known. */
function unknownIn(name: string): string {
  if (IP_ADDRESS.test(name) || isPublic(name)) return '';
  const parts = name.split('.').flatMap((label) => (isPublic(label) ? [] : label.split(/[-_](?!\d$)/)));
  return parts.filter((part) => !isKnownWord(part) && !isKnownWord(part.replace(/[-_]?\d$/, ''))).join('');
}

function unknownPartOf(value: string): string {
  const unknown = value.replace(ADDRESS, (whole, host: string) => (unknownIn(host) === '' ? '' : whole));
  return unknown.replace(/[\w.-]+/g, unknownIn).replace(/[ /:,=]/g, '');
}

export const hasUnknown = (word: string): boolean => unknownPartOf(word) !== '';

/** Whether too little of the value is unknown for a secret. Hosts, addresses, round numbers and the usual words are known. */
export function isHarmless(value: string, name = ''): boolean {
  if (value.length < VALUE_LENGTH_MIN || isNumber(value)) return true;
  if (SWITCH.test(snake(name)) && PLAIN_WORDS.test(value)) return true;
  return unknownPartOf(value).length < VALUE_LENGTH_MIN;
}

/** A table may have secrets in the place of names, so the same holds for a name. Its words may be joined, as in `maxmemory`. */
export function isUsualName(name: string): boolean {
  const parts = snake(name)
    .split('_')
    .filter((part) => !isKnownWord(part));
  return isHarmless(name) || parts.map((part) => part.replace(WORD_IN_NAME, '')).join('').length < VALUE_LENGTH_MIN;
}

/** The name of an option or of a variable at the beginning of a word. After one dash, a value may follow the first letter. */
const OPTION =
  /^(--[a-z]+([A-Z][a-z]+|[-_.][a-z]+)*\d?(=|$)|(-D?[a-z][a-z._-]*|[A-Z][A-Z_]*)=(?=[^=])|-X(m[xsn]|ss)|-XX:[+-]?[A-Za-z]+(=|$))/;

/** A word of a command line as the name of its option, which may be '', and the rest. */
export function optionAndValue(word: string): [option: string, value: string] {
  const [option = ''] = OPTION.exec(word) ?? [];
  return [option, word.slice(option.length)];
}

/** A bundle lists the paths of its files, and a temporary folder has a random name. */
const withoutPaths = (value: string): string =>
  value.replace(/(?<![^\s=,"'])(file:\/\/|\.{0,2})\/\S*/g, (word) => (isPath(word) ? '' : word));

/** Words and numbers, as in hosts, options and the names of modes. A user needs these to read a failure. */
export const isPlainText = (value: string): boolean =>
  withoutPaths(value)
    .split(/[^A-Za-z\d]/)
    .every((part) => /^[a-z]{0,20}\d{0,5}[a-z]{0,2}$/.test(part));

/** UUIDs, and long runs in which digits and letters take turns, as in hexadecimal. These may also be ids or digests. */
export const tokensIn = (value: string): string[] =>
  (withoutPaths(value).match(/[a-f\d]{8}(-[a-f\d]{4}){3}-[a-f\d]{12}|[a-z\d+/]{16,}/gi) ?? []).filter(
    (word) => word.includes('-') || (/\d[a-z]+\d/i.test(word) && !isPlainText(word)),
  );

/** The words of a value that look randomly generated: they change between digits, capitals and small letters all the time. */
export function generatedIn(value: string): string[] {
  return (withoutPaths(value).match(/[A-Za-z\d+_-]{12,}/g) ?? []).filter((word) => {
    const pieces = word.match(/[A-Z]?[a-z]+|[A-Z]+|\d+/g) ?? [];
    return (
      /\d.*[A-Z]|[A-Z].*\d/.test(word) && !/^[A-Z\d]+([_-][A-Z\d]+)+$/.test(word) && pieces.length * 2.5 >= word.length
    );
  });
}
