/**
 * Links our modules to each other without Node's loader, which takes most of a millisecond for each of a thousand files.
 * Unlike a bundle, it leaves each module at its own path, by which scripts and other releases of firedrill load it.
 * Our modules have no import cycles, so each can run to its end before its importer begins.
 */
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Exports, ModuleFunction } from './as-function.ts';
import type { Compiled } from './module-cache.ts';

interface Linked extends Compiled {
  /** URLs of files, and names of packages. */
  readonly imports: readonly string[];
}

const resolved = (specifier: string, parent: string): string =>
  specifier.startsWith('.') ? new URL(specifier, parent).href : specifier;

export class Linker {
  private readonly compile: (id: string) => Compiled | undefined;
  private readonly modules = new Map<string, Linked | undefined>();
  private readonly evaluated = new Map<string, Exports>();

  /** `compile` gives undefined for every module that is left to Node. */
  constructor(compile: (id: string) => Compiled | undefined) {
    this.compile = compile;
  }

  /**
   * The ES module that Node gets in the place of one of ours, so that a config shares its state with the command. It imports
   * the modules that are left to Node, and passes them on. `home` is the URL of a module that exports this object as `linker`.
   */
  facade(url: string, home: string): string | undefined {
    const module = this.moduleAt(url);
    if (module === undefined) return undefined;
    const others = this.leftToNode(url).map((id) => JSON.stringify(id));
    const given = others.map((id, index) => `[${id}, $${index}]`);
    return [
      `import { linker as $linker } from ${JSON.stringify(home)};`,
      ...others.map((id, index) => `import * as $${index} from ${id};`),
      `export const { ${module.exported} } = $linker.run(${JSON.stringify(url)}, [${given}]);`,
    ].join('\n');
  }

  /** Only facades call this. */
  run(url: string, given: readonly (readonly [string, Exports])[]): Exports {
    for (const [id, exports] of given) this.evaluated.set(id, exports);
    return this.evaluate(url);
  }

  private evaluate(url: string): Exports {
    const known = this.evaluated.get(url);
    if (known !== undefined) return known;
    const { script, imports } = this.moduleAt(url)!;
    const filename = fileURLToPath(url);
    const body: ModuleFunction = script.runInThisContext();
    const exports = body(
      imports.map((id) => this.evaluate(id)),
      { url, filename, dirname: dirname(filename) },
      (specifier) => import(resolved(specifier, url)),
    );
    this.evaluated.set(url, exports);
    return exports;
  }

  private leftToNode(url: string): string[] {
    const needed = new Set([url]);
    for (const id of needed) {
      for (const next of this.moduleAt(id)?.imports ?? []) if (!this.evaluated.has(next)) needed.add(next);
    }
    return [...needed].filter((id) => this.moduleAt(id) === undefined);
  }

  private moduleAt(id: string): Linked | undefined {
    if (!this.modules.has(id)) {
      const compiled = this.compile(id);
      this.modules.set(id, compiled && { ...compiled, imports: compiled.specifiers.map((each) => resolved(each, id)) });
    }
    return this.modules.get(id);
  }
}
