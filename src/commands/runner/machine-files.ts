/** Decides whether a replay runs the files of this machine or those of the bundle's pack, and says which. */
import { basename } from 'node:path';
import type { BundleContent } from '../../campaign/storage/bundle-form.ts';
import { Pack } from '../../campaign/storage/pack/pack.ts';
import type { Defined } from '../../engine/systems/defined.ts';
import { fewText } from '../../plan/count-text.ts';
import { definitionOf } from '../../system/definition/clusters.ts';
import { folderOfDefinition } from '../../system/definition/defined.ts';
import type { FileChange, PackedFiles } from '../../system/programs/from-pack.ts';

const NAMED_MAX = 3;

/** Node lies elsewhere on each machine. */
export const hadRealAdapter = (environment: object): boolean =>
  Object.keys(environment).some((path) => basename(path) === basename(process.execPath));

export interface PackChoice {
  /** True runs only the programs of the pack, and false only those of this machine. */
  readonly pack?: boolean | undefined;
  /** Whether another build of the user's programs on this machine goes before that of the pack. */
  readonly prefersOwn: boolean;
}

/** How the files of this machine compare with those that the bundle lists. */
export class MachineFiles {
  /** Whether the system is prepared with the files that the bundle lists. */
  isOnPack = false;
  private packed: PackedFiles | undefined;

  /** To be called before the system is prepared. */
  async compare(path: string, bundle: Partial<BundleContent>, defined: Defined, options: PackChoice): Promise<void> {
    const definition = definitionOf(defined, bundle.plan);
    if (bundle.files === undefined || definition === undefined) return;
    const { PackedFiles } = await import('../../system/programs/from-pack.ts');
    const trees = (await import('../../campaign/storage/pack/seen-form.ts')).seenTreesOf(bundle.files, path);
    const pack = new Pack(options.pack === false ? undefined : path);
    const packed = new PackedFiles(trees, pack, folderOfDefinition(definition));
    const { preparePrograms } = await import('../assembly/prepare.ts');
    const hasRealAdapter = hadRealAdapter(bundle.environment ?? {});
    await packed.during(() => preparePrograms(defined.name, definition, 'none', { hasRealAdapter }));
    this.packed = packed;
    const prefersOwn = options.pack === undefined && this.hasOtherPrograms && options.prefersOwn;
    const lacksCode = this.changes.some(
      ({ path, isInPack }) => !isInPack && Object.hasOwn(bundle.environment ?? {}, path),
    );
    const helps = packed.replaces || this.hasOtherPrograms;
    this.isOnPack = options.pack !== false && (packed.needsPack || (helps && !prefersOwn && !lacksCode));
  }

  /** Has `prepare` see the files that the replay is to use. */
  around<Value>(prepare: () => Promise<Value>): Promise<Value> {
    return this.isOnPack ? this.packed!.during(prepare) : prepare();
  }

  private get changes(): FileChange[] {
    return [...(this.packed?.changes.values() ?? [])];
  }

  get needsPack(): boolean {
    return this.packed?.needsPack === true;
  }

  /** Whether the user's own programs here are another build than the pack has. */
  get hasOtherPrograms(): boolean {
    const isOther = this.changes.some(({ isOwn, isMissing, isInPack }) => isOwn && isInPack && !isMissing);
    return isOther || (this.packed?.otherCommands.size ?? 0) > 0;
  }

  get fromPack(): string[] {
    return this.changes.filter(({ isInPack }) => isInPack).map(({ path }) => path);
  }

  /** A sentence for each file that the run reads otherwise than the bundle's run did. `known` are named elsewhere. */
  differences(known: object = {}): string[] {
    return this.changes
      .filter(({ path, isInPack }) => !(isInPack && this.isOnPack) && !Object.hasOwn(known, path))
      .map(
        ({ path, isMissing }) =>
          `${path}, which the bundle's run has read, ${isMissing ? 'is missing' : 'has other contents'} here`,
      );
  }

  notice(hasOption = true): string[] {
    const paths = this.fromPack;
    if (paths.length === 0) return [];
    const what = fewText(paths, NAMED_MAX);
    const text = this.isOnPack
      ? `${what} ${paths.length === 1 ? 'comes' : 'come'} from ${this.packed!.pack.folder}, because this machine has other files or none in their place (/app is your project). Replaying a pack runs its programs${hasOption ? '; --no-pack leaves it out' : ''}.`
      : `This run uses the files of this machine. With --pack it runs the programs in ${this.packed!.pack.folder}.`;
    return [text];
  }
}
