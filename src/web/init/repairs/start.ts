/** Repairs of how the service is started: its entry, its mode and the files that it expects. */
import { readFileSync } from 'node:fs';
import { parse, relative } from 'node:path';
import { isFile } from '../../../system/project/package.ts';
import { PLACEHOLDER } from '../environment.ts';
import { type Change, type Setup, withEnv } from '../setup.ts';
import { complaintOf, hasErrors, hasWrite, lacksOwnModule, type Situation } from '../symptoms.ts';
import { madeUpKey } from '../variables.ts';

const LACKS_ENV_FILE =
  /(find|load|\bno|missing) (the |a )?\.env\s|\s\.env (file )?(is |was )?(not found|missing|does not exist)/i;
const LONG_TURN_SECONDS = 120;

const withFiles = (setup: Setup, files: Setup['files']): Setup => ({ ...setup, files: { ...setup.files, ...files } });

export function emptyEnvFiles({ boot }: Situation): Change[] {
  const complaint = complaintOf(boot);
  const envFiles = [...complaint.matchAll(/ENOENT[^\n]*?['"](?:\/app\/|\.\/)?((?:[\w-]+\/)*\.env[\w.-]*)['"]/g)].map(
    ([, name]) => name!,
  );
  if (LACKS_ENV_FILE.test(complaint)) envFiles.push('.env');
  return envFiles.map((name) => ({
    text: `The programs get an empty ${name}, because they do not start without one.`,
    advice: `The programs do not start without ${name}. Give them \`files: { '${name}': '' }\`.`,
    apply: (now) => withFiles(now, { [name]: '' }),
  }));
}

/** Git mostly ignores keys and the folder of the logs. */
export function missingFiles({ boot }: Situation): Change[] {
  const complaint = complaintOf(boot);
  const paths = [...complaint.matchAll(/ENOENT[^\n]*?open '(?:\/app\/|\.\/)?([\w/.-]+\.(?:pem|key|crt|pub|log))'/g)];
  return paths.map(([, path]) => {
    const isLog = path!.endsWith('.log');
    return {
      text: `The programs get ${isLog ? 'an empty' : 'a made-up key as'} ${path}, because they need that file.`,
      advice: `The programs need ${path}. Give it to them under \`files\`.`,
      apply: (now) => withFiles(now, { [path!]: isLog ? '' : madeUpKey(path!) }),
    };
  });
}

/** A README often begins with a step such as `cp config.example.json config.json`. */
export function exampleFiles({ boot, answers: { own } }: Situation): Change[] {
  if (boot.reached === 'answers') return [];
  const copyOf = (path: string): string => relative(own.folder, path).replace(/\.(example|sample|dist)(?=$|\.)/, '');
  const isNamed = (path: string): boolean => complaintOf(boot).includes(parse(copyOf(path)).name);
  const examples = own
    .find('**/*.{js,ts,json,yml,yaml}.{example,sample,dist}', '**/*.{example,sample}.{js,ts,json,yml,yaml}')
    .filter((path) => !isFile(own.path(copyOf(path))) && (isNamed(path) || /config|settings/i.test(path)));
  if (examples.length === 0) return [];
  const files = Object.fromEntries(examples.map((path) => [copyOf(path), readFileSync(path, 'utf8')]));
  const text = `The programs get copies of ${examples.join(', ')}, because the project has only these examples.`;
  return [{ text, isGuess: !examples.some(isNamed), apply: (now) => withFiles(now, files) }];
}

/** Git keeps no empty folders. */
export function missingFolders({ boot }: Situation): Change[] {
  const found = complaintOf(boot).matchAll(/ENOENT[^\n]*?(?:scandir|opendir) '(?:\/app\/|\.\/)?([\w/.-]+?)\/?'/g);
  return [...found].map(([, path]) => ({
    text: `The programs get an empty folder ${path}, because they list it.`,
    apply: (now) => withFiles(now, { [`${path}/`]: '' }),
  }));
}

export function dockerSecrets({ setup, boot }: Situation): Change[] {
  const paths = new Set(boot.observed.flatMap(({ secret }) => (secret && !(secret in setup.files) ? secret : [])));
  if (hasWrite(boot) || paths.size === 0) return [];
  const files = Object.fromEntries([...paths].map((path) => [path, PLACEHOLDER]));
  const text = `These Docker secrets have made-up values: ${[...paths].join(', ')}.`;
  return [{ text, apply: (now) => withFiles(now, files) }];
}

export function longerTurns({ boot }: Situation): Change[] {
  if (boot.diagnosis?.code !== 'long-turn') return [];
  const text = `A program may keep the processor for ${LONG_TURN_SECONDS} s, because the boot is slow.`;
  const advice = `The boot is slow. Set FIREDRILL_TURN_SECONDS=${LONG_TURN_SECONDS}.`;
  return [{ text, advice, apply: (now) => ({ ...now, turnSeconds: LONG_TURN_SECONDS }) }];
}

export function builtEntry({ setup, boot }: Situation): Change[] {
  const { built, entry } = setup.service;
  if (hasWrite(boot) || !hasErrors(boot) || built === undefined || !isFile(built)) return [];
  const fromBuild = <Each extends object>(each: Each): Each =>
    'entry' in each && each.entry === entry ? { ...each, entry: built, built: undefined } : each;
  const text = `The service runs from ${built}, because its source does not ${boot.reached === 'answers' ? 'work' : 'start'}.`;
  return [
    { text, apply: (now) => ({ ...now, service: fromBuild(now.service), migrations: now.migrations.map(fromBuild) }) },
  ];
}

export function developmentMode({ setup, boot, answers }: Situation): Change[] {
  const mode = setup.service.env['NODE_ENV'] || 'development';
  if (hasWrite(boot) || mode === 'development' || answers.options.env?.['NODE_ENV'] !== undefined) return [];
  const text = `NODE_ENV is development, because the service does not work with ${mode}.`;
  return [{ text, apply: (now) => withEnv(now, { NODE_ENV: 'development' }) }];
}

/** The start script may name a file that only exports the application, or the config of a process manager. */
export function otherEntries({ setup: { service }, boot, answers: { otherServices } }: Situation): Change[] {
  const { diagnosis, reached } = boot;
  const hasEnded = diagnosis?.code === 'exits' && diagnosis.status === 0;
  if (reached === 'answers' || !(hasEnded || diagnosis?.code === 'not-listening' || lacksOwnModule(boot))) return [];
  return otherServices.map((other) => ({
    text: `The service starts from ${other.entry}, because ${service.entry} does not listen.`,
    mustAdvance: !hasEnded,
    apply: (now) => ({ ...now, service: { ...other, env: { ...other.env, ...now.service.env } } }),
  }));
}
