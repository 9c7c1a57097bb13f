import { existsSync, globSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, posix } from 'node:path';
import { attempt } from '../../../plan/attempt.ts';
import { declareOpenedFile } from '../../../plan/publishing/file-names.ts';
import { memo } from '../../../sim/memo.ts';
import { HOME } from '../../kernel/calls.ts';
import type { Real } from '../../kernel/overlay.ts';
import { foldersFrom, isWithin, LINKED, Mounts } from './mounts.ts';
import { isOwnOutput, noteOwnOutput } from './own-output.ts';

/** Secrets and the state of tools belong to one machine, so a run must not depend on them. */
const PRIVATE =
  /\/(\.env(\.(?!example$|defaults$|schema$)[^/]*)?|[^/]+\.env|\.(git|hg|npmrc|netrc|DS_Store|firedrill))$/;
const WRITTEN_BY_COMMANDS = /^(firedrill\.(accepted\.yaml|gate\.yaml|(build|install)\.sh|gitlab-ci\.yml)|\.github)$/;
const CORPUS_ENTRY = /^inv-.*-[0-9a-f]{8}\.json$/;
const CODE = /\.[cm]?[jt]sx?$/;
const FOLDER_BYTES = 4_096;

/**
 * `init`, `accept` and `corpus` add these to a project, and so does a command whose output goes to a file there.
 * A program that lists its folder, as Python does for an import, would then run differently, and earlier bundles would no longer reproduce.
 */
function isWrittenByCommands(root: string, name: string): boolean {
  if (name !== 'corpus') return WRITTEN_BY_COMMANDS.test(name) || isOwnOutput(join(root, name));
  return attempt(() => globSync('**/*.json', { cwd: join(root, name) }), []).some((entry) =>
    CORPUS_ENTRY.test(basename(entry)),
  );
}

/**
 * A project's folder as programs see it at /app, with the packages that it links to. The rest of the real machine is
 * absent. Each answer is remembered, so that a file cannot change between two runs.
 */
export class Project {
  readonly mounts: Mounts;
  /** The files that Node programs have read as data. */
  readonly read = new Set<string>();
  readonly looked = new Set<string>();
  readonly listed = new Set<string>();
  private readonly exclude: readonly string[];

  constructor(root: string, exclude: readonly string[]) {
    noteOwnOutput();
    this.mounts = new Mounts(root);
    this.exclude = exclude.map((pattern) => posix.join(HOME, pattern).replace(/\/$/, ''));
  }

  /** Null when there is nothing that a program may see. Links are followed. */
  at(virtual: string): Real | null {
    const isLeading = virtual.startsWith(LINKED) && this.mounts.leadsToLinked(virtual);
    if (isLeading) return { path: '', target: virtual, isFolder: true, size: FOLDER_BYTES };
    return this.mounts.real(virtual) === null ? null : this.lookedUp(virtual);
  }

  readonly isAbsent = memo((module): boolean => {
    const real = this.mounts.real(module);
    return real !== null && !existsSync(real) && !existsSync(`${real}.js`);
  });

  /** The names in a folder, sorted. */
  readonly names = memo((folder): readonly string[] => {
    const { path } = this.at(folder)!;
    const names = path === '' ? [] : attempt(() => readdirSync(path), []);
    const listed = folder === HOME ? names.filter((name) => !isWrittenByCommands(path, name)) : names;
    return listed.filter((name) => this.at(`${folder}/${name}`) !== null).sort();
  });

  bytes(file: string): Uint8Array | null {
    this.read.add(file);
    declareOpenedFile(this.at(file)?.path ?? '');
    return this.contents(file);
  }

  readonly contents = memo((file): Uint8Array | null => attempt(() => readFileSync(this.at(file)!.path), null));

  readonly text = memo((file): string | undefined =>
    attempt(() => readFileSync(this.at(file)!.path, 'utf8'), undefined),
  );

  /** The `type` of the nearest package.json, which may be above the project's folder. */
  readonly typeIn = memo((folder): string | undefined => {
    const real = this.mounts.real(folder);
    for (const each of real === null ? [] : foldersFrom(real)) {
      if (basename(each) === 'node_modules') break;
      const manifest = this.mounts.manifestIn(each);
      if (manifest !== null) return manifest.type;
    }
    return undefined;
  });

  private readonly lookedUp = memo((virtual): Real | null => {
    if (this.isHidden(virtual)) return null;
    return attempt(() => {
      const given = this.mounts.real(virtual)!;
      const path = realpathSync.native(given);
      const status = statSync(path);
      const target = path === given ? virtual : this.targetOf(virtual, path);
      if (target === null || this.isHidden(target) || !(status.isFile() || status.isDirectory())) return null;
      return { path, target, isFolder: status.isDirectory(), size: status.isFile() ? status.size : FOLDER_BYTES };
    }, null);
  });

  /** Of the links that leave the project, only those to packages are followed. */
  private targetOf(virtual: string, path: string): string | null {
    const inside = this.mounts.virtual(path);
    if (inside !== null) return inside;
    const [, link, below = ''] = /^(.*\/node_modules\/(?:@[^/]+\/)?[^@/][^/]*)(\/.*)?$/.exec(virtual) ?? [];
    if (link === undefined) return null;
    if (below === '') return this.mounts.manifestIn(path) === null ? null : this.mounts.link(path);
    const linked = this.at(link);
    return linked !== null && isWithin(path, linked.path) ? this.mounts.link(path) : null;
  }

  private readonly isHidden = memo((virtual): boolean => {
    if (virtual === '/' || virtual === HOME) return false;
    if (this.isHidden(dirname(virtual))) return true;
    if (this.exclude.some((pattern) => virtual === pattern || posix.matchesGlob(virtual, pattern))) return true;
    if (virtual.includes('/node_modules/')) return false;
    return PRIVATE.test(virtual) || (basename(virtual) === 'reports' && this.holdsReports(virtual));
  });

  /** firedrill writes to a folder named `reports`. A folder of that name may also hold a part of the program. */
  private holdsReports(virtual: string): boolean {
    const real = this.mounts.real(virtual)!;
    const names = attempt(() => readdirSync(real), null);
    if (names === null || names.some((name) => CODE.test(name))) return false;
    const isOurs = names.some((name) => /^(runs|gate)$/.test(name));
    return isOurs || this.mounts.manifestIn(join(real, '..')) !== null || dirname(virtual) === HOME;
  }
}
