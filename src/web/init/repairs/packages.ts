/** Repairs for packages that cannot run as they are. */
import type { Diagnosis } from '../../../plan/diagnosis.ts';
import type { Boot } from '../boot.ts';
import { OLDER_NODE, REMOVED_FROM_NODE } from '../companions.ts';
import { type Change, type Setup, withEnv } from '../setup.ts';
import { isStoreClient } from '../stores.ts';
import { complaintOf, hasWrite, type Situation } from '../symptoms.ts';

/** Packages that only find and load the native addon of another. */
const ADDON_LOADERS = /^(bindings|node-gyp-build.*|(@mapbox\/)?node-pre-gyp|require-in-the-middle|pirates)$/;

/** Clients of outside services, which check their credentials or their address as soon as they are set up. */
const OUTSIDE_CLIENTS =
  /^(firebase(-admin)?|twilio|minio|cloudinary|web-push|stripe|razorpay|resend|mailgun.*|openai|pusher|imagekit|newrelic|@(supabase|google-cloud|azure|sendgrid|vonage)\/.*)$/;

const FOR_OLDER_NODE: Change = {
  text: `The programs load ${OLDER_NODE}, because they use functions of node:util that Node 23 has removed.`,
  advice: 'The service uses a function of node:util that Node 23 has removed. Update the package that calls it.',
  apply: (now) => ({
    ...withEnv(now, { NODE_OPTIONS: `--require ./${OLDER_NODE} ${now.service.env['NODE_OPTIONS'] ?? ''}`.trim() }),
    needsOlderNode: true,
  }),
};

/** Errors of packages that a variable cures. A shell, or the tool that runs TypeScript, would have set it. */
const KNOWN_NEEDS = [
  [/no PostgreSQL user name specified/, 'PGUSER', 'postgres'],
  [/autoload cannot import \w+ at .*\.ts/, 'TS_NODE_DEV', 'true'],
] as const;

const outputOf = (boot: Boot): string => [complaintOf(boot), ...boot.printed].join();

export const olderNode = ({ boot }: Situation): Change[] =>
  REMOVED_FROM_NODE.test(outputOf(boot)) ? [FOR_OLDER_NODE] : [];

export const packageVariables = ({ boot }: Situation): Change[] =>
  KNOWN_NEEDS.filter(([error]) => error.test(outputOf(boot))).map(([, name, value]) => ({
    text: `${name} is ${value}, because a package needs it.`,
    advice: `A package needs the variable ${name}=${value}.`,
    apply: (now: Setup) => withEnv(now, { [name]: value }),
  }));

/** The package that needs a native addon. That may also be one that its install script has not built. */
function addonPackageOf(diagnosis: Diagnosis | undefined): string | undefined {
  const isUnbuilt = diagnosis?.code === 'missing-module' && /^\.\.?\/(out|build|prebuilds)\//.test(diagnosis.request);
  if (!isUnbuilt && diagnosis?.code !== 'native-addon') return undefined;
  return [...diagnosis.site.matchAll(/node_modules\/((?:@[^/]+\/)?[^/.][^/]*)(?=\/(?!node_modules))/g)]
    .map(([, each]) => each!)
    .findLast((each) => !ADDON_LOADERS.test(each));
}

/** A package that cannot be loaded gets a stand-in, unless the data or the logins would then mean nothing. */
function standInFor(name: string | undefined, setup: Setup): Change[] {
  if (name === undefined || isStoreClient(name) || /argon|crypt|sodium|^(pg|postgres)$/.test(name)) return [];
  if (setup.standIns.includes(name)) return [];
  const text = `The package ${name} has a stand-in that does nothing, because it needs a native addon.`;
  const advice = `The package ${name} needs a native addon. Name a stand-in under \`substitutes\`.`;
  return [{ text, advice, apply: (now) => ({ ...now, standIns: [...now.standIns, name] }) }];
}

export const fatalAddon = ({ setup, boot }: Situation): Change[] =>
  boot.reached === 'answers' ? [] : standInFor(addonPackageOf(boot.diagnosis), setup);

/** A framework may catch the error of an addon. So does a package that can do without its own, and the latest is tried first. */
export function caughtAddons({ setup, boot }: Situation): Change[] {
  if (hasWrite(boot)) return [];
  const names = new Set(boot.denials.toReversed().flatMap((each) => addonPackageOf(each) ?? []));
  return [...names].flatMap((name) =>
    standInFor(name, setup).map((change) => ({ ...change, isGuess: !outputOf(boot).includes(name) })),
  );
}

/** The service dies while it sets up the client of an outside service, for which the project has no usable credentials. */
export function outsideClients({ setup: { standIns }, boot, answers: { own } }: Situation): Change[] {
  if (boot.reached === 'answers') return [];
  const stacks = [complaintOf(boot), ...boot.observed.flatMap(({ crash }) => crash ?? [])].join('\n');
  const sources = [...own.sources().values()].join('\n');
  const requests = new Set(
    [...sources.matchAll(/(?:from |(?:require|import)\()['"]([^'"]+)/g)].map(([, each]) => each!),
  );
  return Object.keys(own.manifest.dependencies ?? {})
    .filter((name) => OUTSIDE_CLIENTS.test(name) && !standIns.includes(name))
    .filter((name) => stacks.includes(`node_modules/${name}/`))
    .map((name) => ({
      text: `The package ${name} has a stand-in that does nothing, because it rejects the made-up settings.`,
      apply: (now) => ({
        ...now,
        standIns: [...now.standIns, name, ...[...requests].filter((each) => each.startsWith(`${name}/`))],
      }),
    }));
}
