/** Starts the programs that run from a container image. This file is loaded only for systems that have some. */
import { hash } from 'node:crypto';
import { existsSync, realpathSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cacheFolder } from '../../plan/cache-folder.ts';
import { UserError } from '../../plan/user-error.ts';
import { loadImage } from '../../programs/containers/images/load.ts';
import { sourceOf } from '../../programs/containers/images/source.ts';
import { SIGNAL } from '../../programs/linux/abi.ts';
import { Container, type ContainerOptions, type InPod } from '../../programs/linux/container/container.ts';
import { ImageTree, type Mount } from '../../programs/linux/container/image-tree.ts';
import { userIn } from '../../programs/linux/container/users.ts';
import { ASSERTION_VARIABLES } from '../../programs/linux/debugging/assertion-file.ts';
import { start } from '../../programs/linux/start.ts';
import type { Commands, ContainerFacts, Launch, Surroundings } from '../../programs/linux/surroundings.ts';
import { signalName } from '../../programs/linux/tasks/signals.ts';
import type { Volume } from '../definition/image-programs.ts';
import type { PodContext } from '../definition/pod-context.ts';
import type { AnyProgram } from '../definition/programs.ts';
import { machineOf, onHost } from './commands.ts';
import { digestOf } from './digests.ts';
import { givenFiles } from './files.ts';
import { SYSTEM_PATH } from './locate.ts';
import { asOnKubernetes } from './pod-mounts.ts';
import { tracer } from './tracer.ts';

/** As in Docker, a source that does not exist is an empty folder. */
function mountOf(volume: Volume, root: string): Mount {
  const { target, source, readOnly, shared, tmpfs, name, subPath, contents } = volume;
  const access = readOnly || contents ? 'read-only' : shared ? 'shared' : 'writable';
  if (name ?? contents) return { target, access, kind: 'pod', name, subPath, contents };
  if (source === undefined) return { target, access, kind: tmpfs ? 'tmpfs' : 'volume' };
  const path = source instanceof URL ? fileURLToPath(source) : resolve(root, source);
  return { target, access, kind: 'bind', source: existsSync(path) ? realpathSync(path) : undefined };
}

function stopSignalOf(given: string): string {
  const name = /^\d+$/.test(given) ? signalName(Number(given)) : given.toUpperCase().replace(/^(SIG)?/, 'SIG');
  if (Object.hasOwn(SIGNAL, name)) return name;
  throw new UserError(`the stop signal ${given} is not simulated`, 'set `stopSignal` to a name such as SIGTERM');
}

function argvOf({ entrypoint, command, image }: AnyProgram, { image: { defaults } }: ImageTree): string[] {
  const first = entrypoint ?? defaults.entrypoint;
  // Docker takes [''] for no entrypoint.
  const argv = [...(first.join() === '' ? [] : first), ...(command ?? (entrypoint ? [] : defaults.command))];
  if (argv[0]) return argv;
  throw new UserError(`the image ${image} has no entrypoint and no command`, 'give the program a `command`');
}

/** The digest of the image covers its own files, so only mounted ones need digests of their own. */
function mountedDigests(tree: ImageTree, files: Iterable<[string, string]>): Record<string, string> {
  const mounted = [...files].filter(([path]) => tree.mountAt(path)?.kind === 'bind');
  return Object.fromEntries(mounted.sort().map(([path, real]) => [path, digestOf(real)]));
}

/** A folder is known by its names, and a link by its target. */
function digestAt(tree: ImageTree, path: string): string {
  const entry = tree.entry(path);
  if (entry === null || entry.real !== undefined) return digestOf(entry?.real ?? '');
  return `sha256:${hash('sha256', JSON.stringify(entry.target ?? tree.names(path)))}`;
}

function usualVariables(ofImage: Readonly<Record<string, string>>, home: string, unset: readonly string[] = []) {
  const kept = Object.entries(ofImage).filter(([name]) => !unset.includes(name));
  return { PATH: SYSTEM_PATH.join(':'), HOME: home, ...Object.fromEntries(kept), ...ASSERTION_VARIABLES };
}

function renewed(launch: Launch, { around, machine }: Surroundings): Launch {
  const own = (text: string): string => around.names?.pods?.renewed(machine.id, text) ?? text;
  const env = Object.fromEntries(Object.entries(launch.env).map(([name, value]) => [name, own(value)]));
  return { ...launch, argv: launch.argv.map(own), env };
}

/** `options` let a pod act on the files of its main container. */
type ContainerCommands = Commands & { readonly options: ContainerOptions };

export async function treeOf(program: AnyProgram, root: string, context?: PodContext): Promise<ImageTree> {
  const image = await loadImage(sourceOf(program.image!, root), cacheFolder());
  const { defaults } = image;
  const { volumes = [], disks = {}, workingDir = defaults.workingDir } = program;
  const isUnlisted = (key: string): boolean => key.startsWith('/') && !volumes.some(({ target }) => target === key);
  const ofDisks = Object.keys(disks).filter(isUnlisted);
  const mounted = [...volumes, ...ofDisks.map((target) => ({ target }))].map((each) =>
    asOnKubernetes(mountOf(each, root), context),
  );
  return new ImageTree(image, mounted, workingDir);
}

export function commandsIn(tree: ImageTree, program: AnyProgram, pod?: InPod): ContainerCommands {
  const addon = tracer();
  const { digest, defaults } = tree.image;
  const { cores = 1, ioUring, packages, hostname, volumes, unset, workingDir = defaults.workingDir } = program;
  const argv = argvOf(program, tree);
  const folder = tree.resolve(workingDir);
  const placeOf = (name: string): string => tree.resolve(posix.resolve(folder, name));
  const user = userIn(tree, program.user ?? defaults.user);
  const stopSignal = stopSignalOf(program.stopSignal ?? defaults.stopSignal);
  const usual = usualVariables(defaults.env, user.home, unset);
  const options: ContainerOptions = {
    tree,
    ...(pod && { pod }),
    user: { ...user, groups: [...new Set([...user.groups, ...(pod?.groups ?? [])])] },
    hostname,
    hasInit: program.init === true,
    isReadOnly: program.readOnly === true,
    listsVolumes: volumes !== undefined,
    given: givenFiles(program, placeOf).map(([path]) => path),
  };
  const names = [hostname ?? [], program.aliases ?? []].flat().map((name) => name.toLowerCase());
  const { healthCheck = defaults.healthCheck, dependsOn = {} } = program;
  const mounts = volumes?.map((each) => ({ ...each, source: each.source !== undefined }));
  const { tree: _, pod: __, ...plain } = options;
  const described = [{ ...plain, user }, folder, stopSignal, mounts, names, healthCheck, dependsOn];
  const settings = JSON.stringify([...described, ...(unset ?? [])]);
  const lookups = (): string[] => tree.mountedLookups();
  const filesOn: ContainerFacts['filesOn'] = (host) => new Container(host, options).forOperator();
  return {
    argv,
    options,
    container: { digest, settings, names, healthCheck, dependsOn, placeOf, filesOn, lookups },
    tree,
    launching: [digest, settings],
    opened: tree.opened,
    has: (name) => name === argv[0],
    start(host, given) {
      const launch = pod === undefined ? given : renewed(given, host);
      const container = new Container(host, options);
      const env = { HOSTNAME: container.hostname, ...usual, ...launch.env };
      const executable = { addon, tree: container, cores, onHost, path: launch.argv[0]! };
      const started = start(host, executable, {
        ...launch,
        ioUring,
        packages,
        env,
        folder: pod?.view.stored(folder) ?? folder,
      });
      return { ...started, signal: (name) => started.signal(name === 'SIGTERM' ? stopSignal : name) };
    },
    code: () => [...tree.loaded].map(([path, real]) => ({ path, real, packages, isInImage: true })),
    files: () => mountedDigests(tree, [...tree.loaded, ...tree.opened]),
    digestAt: (path) => digestAt(tree, path),
    environment: () => ({ ...machineOf(addon), ...mountedDigests(tree, tree.loaded) }),
  };
}
