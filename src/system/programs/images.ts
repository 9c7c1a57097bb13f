/** What each program of a definition runs: a Node entry file or a Linux command, with the tools that it may start. */
import { hash } from 'node:crypto';
import { basename, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Commands } from '../../programs/linux/surroundings.ts';
import { compile, imageWithoutEntry, type Loading } from '../../programs/node/realm/compile.ts';
import type { Image } from '../../programs/node/realm/image.ts';
import { folderOfDefinition } from '../definition/defined.ts';
import { withImage } from '../definition/pods.ts';
import type { AnyProgram, Entry, SystemDefinition } from '../definition/programs.ts';
import { isEntry } from '../definition/programs-form.ts';

export const pathOf = (entry: Entry): string =>
  String(entry).startsWith('file:') ? fileURLToPath(entry) : resolve(String(entry));

function loadingOf({ substitutes = {}, exclude, keep, strictModules }: SystemDefinition): Loading {
  const paths = Object.entries(substitutes).map(([key, entry]) => [key, pathOf(entry)]);
  return { substitutes: Object.fromEntries(paths), exclude, keep, isStrict: strictModules };
}

async function onMachine(image: Image, argv: readonly string[] | undefined, program: AnyProgram): Promise<Image> {
  return withCommands(image, (await import('./commands.ts')).commandsOf(argv, program, image.project), program);
}

function withCommands(image: Image, commands: Commands, { cores, ioUring }: AnyProgram): Image {
  const ofRing = ioUring === false ? ['without io_uring'] : [];
  const { argv, container } = commands;
  const ofImage = container ? [container.digest, container.settings] : [];
  const digest = (): string =>
    hash('sha256', JSON.stringify([argv ?? image.digest, cores, commands.environment(), ...ofImage, ...ofRing]));
  return Object.create(image, { commands: { value: commands }, digest: { get: digest } });
}

export class Images {
  /** Those of Node programs, by entry file and root. */
  readonly compiled = new Map<string, Promise<Image>>();
  private readonly definition: SystemDefinition;
  private readonly loading: Loading;

  constructor(definition: SystemDefinition) {
    this.definition = definition;
    this.loading = loadingOf(definition);
  }

  of(program: AnyProgram): Promise<Image> {
    if (program.image !== undefined) return this.ofContainer(program);
    return program.command === undefined
      ? this.ofEntry(program.entry!, program)
      : this.ofCommand(program.command, program);
  }

  /** A single file in the place of a command keeps its arguments. */
  async ofUpgrade(program: AnyProgram): Promise<Image | null> {
    const { upgradeTo, command } = program;
    if (upgradeTo === undefined) return null;
    if (program.image !== undefined)
      return this.ofContainer(isEntry(upgradeTo) ? withImage(program, upgradeTo) : { ...program, command: upgradeTo });
    if (!isEntry(upgradeTo)) return this.ofCommand(upgradeTo, program);
    if (command === undefined) return this.ofEntry(upgradeTo, program);
    return this.ofCommand([upgradeTo instanceof URL ? pathOf(upgradeTo) : upgradeTo, ...command.slice(1)], program);
  }

  private async ofEntry(entry: Entry, program: AnyProgram): Promise<Image> {
    const { compiled, definition, loading } = this;
    const folder = program.root ?? definition.root;
    const [path, root] = [pathOf(entry), folder && pathOf(folder)];
    const key = JSON.stringify([path, root]);
    if (!compiled.has(key)) compiled.set(key, compile(path, root, loading, definition.http ?? 'node'));
    const image = await compiled.get(key)!;
    return program.tools?.length ? onMachine(image, undefined, program) : image;
  }

  private async ofCommand(argv: readonly string[], program: AnyProgram): Promise<Image> {
    return onMachine(await imageWithoutEntry(basename(argv[0]!), this.rootOf(program), this.loading), argv, program);
  }

  private async ofContainer(program: AnyProgram): Promise<Image> {
    const root = this.rootOf(program);
    const { commandsIn, treeOf } = await import('./containers.ts');
    const commands =
      program.pod === undefined
        ? commandsIn(await treeOf(program, root), program)
        : await (await import('./pod-containers.ts')).podCommands(program, program.pod, root);
    return withCommands(await imageWithoutEntry(basename(commands.argv![0]!), root, this.loading), commands, program);
  }

  private rootOf(program: AnyProgram): string {
    return pathOf(program.root ?? this.definition.root ?? folderOfDefinition(this.definition));
  }
}

/** What a bundle records of the Linux programs among these. */
export function environmentOf(images: readonly (Image | null)[]): { environment?: Record<string, string> } {
  const parts = images.flatMap((image) => (image?.commands ? [image.commands.environment()] : []));
  return parts.length === 0 ? {} : { environment: Object.assign({}, ...parts) };
}
