/** Each fact has a name, which tells it from the others and orders it. Databases store these names, so none may change. */
import type { Fact, FactKind, Flags, Totals } from './facts.ts';

interface Form<Each> {
  readonly start: string;
  write(fact: Each): string;
  read(rest: string): Each;
}

/** The fields are joined by `separator`, which only the last of them may contain, or else only the first. */
function joined<Each>(
  start: string,
  fields: readonly (keyof Each)[],
  separator = ' ',
  free: 'first' | 'last' = 'last',
): Form<Each> {
  const read = (rest: string): Each => {
    const parts = rest.split(separator);
    const [from, length] = [free === 'first' ? 0 : fields.length - 1, parts.length - fields.length + 1];
    parts.splice(from, length, parts.slice(from, from + length).join(separator));
    return Object.fromEntries(fields.map((field, at) => [field, parts[at] ?? ''])) as Each;
  };
  return { start, write: (fact) => fields.map((field) => fact[field]).join(separator), read };
}

const ofLevels = (start: string): Form<Fact['rounds']> => ({
  start,
  write: ({ levels }) => levels.join(' '),
  read: (rest) => ({ levels: rest.split(' ') }),
});

const BETWEEN = joined<Fact['droppedPackets']>('', ['source', 'target'], ' to ');

export const FORMS: { readonly [Kind in FactKind]: Form<Fact[Kind]> } = {
  requests: joined('work:request ', ['status', 'route']),
  changingRoutes: joined('work:changed ', ['route']),
  servers: joined('work:store ', ['server', 'definedBy']),
  statements: joined('work:statements ', ['server']),
  commits: joined('work:commits ', ['server']),
  commands: joined('work:commands ', ['server']),
  writes: joined('work:writes ', ['server']),
  calls: joined('work:calls ', ['server']),
  faultsAtWork: joined('work:met ', ['kind']),
  futileActions: joined('work:futile ', ['kind']),
  excusedCrashes: joined('work:excused ', ['reason']),
  excusedLines: joined('work:excused-line ', ['reason', 'line'], ': '),
  logged: joined('work:logged ', ['kind', 'line'], ': '),
  lossesInDoubt: joined('work:in-doubt ', ['property']),
  sites: joined('work:site ', ['id', 'words']),
  passedPoints: joined('work:point ', ['point']),
  hitPoints: joined('work:tried ', ['point']),
  hitSends: joined('work:message-point ', ['point']),
  requestClasses: joined('work:class ', ['server', 'sort', 'kinds', 'what'], ': '),
  hitRequests: joined('work:hit-class ', ['kind', 'server', 'what']),
  syncSites: joined('work:total sync at ', ['site']),
  sleeps: joined('work:slept ', ['place']),
  rareSteps: joined('work:rare-step ', ['reactions', 'passes', 'places']),
  backgroundSteps: joined('work:background-step ', ['place']),
  stepFaults: joined('work:step-fault ', ['outcome', 'reaction', 'place']),
  overlaps: joined('work:overlap ', ['activity', 'kind', 'role'], ' ', 'first'),
  signs: joined('work:sign ', ['signDigest']),
  avoided: joined('work:avoided ', ['failure', 'what'], '\n', 'first'),
  risks: joined('work:risk ', ['moment', 'file']),
  rounds: ofLevels('work:round '),
  openRounds: ofLevels('work:open-round '),
  possibleLevels: ofLevels('work:levels '),
  readBack: {
    start: 'work:total read back ',
    write: ({ proved, members }) => `${proved} of ${members}`,
    read(rest) {
      const [proved, members] = rest.split(' of ');
      return { proved: Number(proved), members: Number(members) };
    },
  },
  unproved: joined('work:total unproved ', ['item', 'excuse', 'node']),
  comparisons: joined('work:compared ', ['kind', 'member', 'partition', 'operation', 'name'], '|'),
  dueChecks: joined('work:due ', ['kind', 'member', 'partition', 'operation', 'why', 'name'], '\t'),
  idleChecks: joined('work:idle ', ['kind', 'why', 'name'], '\t'),
  allowedFaults: {
    start: 'work:allowed ',
    write: ({ kinds }) => kinds.join(' '),
    read: (rest) => ({ kinds: rest.split(' ') }),
  },
  listedValues: {
    start: 'work:listed ',
    write: ({ setting, values }) => [setting, ...values].join('\t'),
    read(rest) {
      const [setting = '', ...values] = rest.split('\t');
      return { setting, values };
    },
  },
  chosenValues: joined('work:chosen ', ['setting', 'value'], '\t'),
  jvms: joined('jvm:', ['sentence']),
  missingArchives: joined('jvm-no-archive:', ['reason']),
  // These names also begin like those of caveats. A name belongs to the first kind that fits.
  droppedPackets: {
    start: 'caveat:A NetworkPolicy dropped packets from ',
    write: ({ source, target }) => `${source} to ${target}.`,
    read: (rest) => BETWEEN.read(rest.slice(0, -1)),
  },
  caveats: joined('caveat:', ['sentence']),
  ties: joined('tied:', ['reason']),
  unsupported: joined('unsupported:', ['site', 'what'], ' uses '),
  looseForms: joined('module-form:', ['form', 'site']),
};

export const KINDS = Object.keys(FORMS) as FactKind[];

export const nameOfFact = <Kind extends FactKind>(kind: Kind, fact: Fact[Kind]): string =>
  FORMS[kind].start + FORMS[kind].write(fact);

export const TOTAL_NAMES: Readonly<Record<keyof Totals, string>> = {
  meteredRuns: 'work:total runs',
  systemCalls: 'work:total system calls',
  messages: 'work:total messages',
  fileWrites: 'work:total files',
  otherChanges: 'work:total changes',
  actions: 'work:total actions',
  disturbedActions: 'work:total disturbed actions',
  values: 'work:total values',
  valuesOnDisks: 'work:total values on disks',
  quietChecks: 'work:total quiet checks',
};

export const FLAG_NAMES: Readonly<Record<keyof Flags, string>> = {
  hasLastRestart: 'work:total last restarts',
  hasFailedInWatch: 'work:total failures in watches',
  hasEndedEarly: 'work:total early ends',
  hasFinishedAtEnd: 'work:total finished checks',
  hasPlantedBugFired: 'work:total planted bug',
  hasReadFromMemory: 'work:total read from memory',
  hasLostSharedMemory: 'work:total shared memory lost',
  isUnsettled: 'work:total unsettled',
  hasCalledKubernetes: 'work:total called kubernetes',
};

export const TOTALS = Object.keys(TOTAL_NAMES) as (keyof Totals)[];
export const FLAGS = Object.keys(FLAG_NAMES) as (keyof Flags)[];
