import { builtinModules, isBuiltin } from 'node:module';
import { type Context, compileFunction } from 'node:vm';
import { memo } from '../../../sim/memo.ts';
import { isInPackage } from '../loading/code.ts';
import { HASHERS } from '../loading/hashers.ts';
import { compileWasm, withPrismaStandIn } from '../loading/prisma.ts';
import { withImports } from '../loading/rewrite.ts';
import type { Compiled, Sources } from '../sources.ts';
import type { Image } from './image.ts';

/** The files of a program for the loader of one realm. */
export function sourcesIn(context: Context, { project, code, keep }: Image): Sources {
  return {
    builtinModules,
    hashers: HASHERS,
    keepsPackages: keep.length > 0,
    isKept: memo((path) => keep.some((name) => isInPackage(path, name))),
    isSubstitute: memo((path) => code.resolver.isSubstitute(path)),
    isStrict: code.isStrict,
    isBuiltin,
    isAbsent: project.isAbsent,
    builtinHas: (id, name) => name in Object(process.getBuiltinModule(id)),
    withImports,
    resolve: (request, parent, how) => code.resolve(request, parent, how),
    resolveLoosely: (request, parent, how) => code.resolveLoosely(request, parent, how),
    text: (path) => project.text(path),
    compile(path, text) {
      const made = code.translated(path, withPrismaStandIn(text));
      if ('code' in made) return made;
      const { linkage, isRewritten, isTyped, loose } = made;
      try {
        return made.script.runInContext(context, { displayErrors: false });
      } catch (body) {
        if (typeof body !== 'function') throw body;
        return { linkage, isRewritten, isTyped, loose, body: body as Compiled['body'] };
      }
    },
    compileJson(text) {
      // In a literal, this key sets the prototype.
      if (JSON.stringify(JSON.parse(text)).includes('"__proto__"')) return null;
      return compileFunction(`return (${text})`, [], { parsingContext: context }) as () => unknown;
    },
    wasm(path) {
      const file = project.at(path);
      // The cache of migrations knows only what was read through the project.
      return file === null || project.bytes(path) === null ? undefined : compileWasm(file.path);
    },
    commonNames(path, text) {
      const made = code.translated(path, withPrismaStandIn(text));
      return 'code' in made ? { exports: [], reexports: [] } : made.commonNames();
    },
  };
}
