import { createRequire } from 'node:module';

interface Libraries {
  yaml: typeof import('yaml');
}

/** Loads a package when a step first needs it: few ever do, and a process cannot wait for `import()`. */
export function library<Name extends keyof Libraries>(name: Name): Libraries[Name] {
  return createRequire(import.meta.url)(name);
}
